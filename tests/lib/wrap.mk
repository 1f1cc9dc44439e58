# SPDX-License-Identifier: GPL-2.0
# Functions of hbctl's surroundings that played_kernel.c replaces

WRAP := clock_gettime connect fopen getifaddrs gethostname getsockname isatty if_nametoindex \
	if_indextoname genl_ctrl_resolve genl_ctrl_resolve_grp nl_send_auto \
	nl_recvmsgs nl_recvmsgs_default nl_socket_add_memberships poll hb_netns_enter \
	hb_key_read hb_key_generate hb_doctor hb_rtnl_ask hb_record_write hb_machine_examine
WRAP += scandir hb_key_check hb_cluster_is_default hb_review_sandbox hb_review_programs \
	hb_review_actions hb_bfd_key_read hb_bfd_key_check hb_exec_open send hb_protect_if_allowed \
	hb_module_is_loaded hb_module_rejoin hb_protect hb_views_read
WRAP := $(WRAP:%=-Wl,--wrap=%)
