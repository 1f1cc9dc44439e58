# SPDX-License-Identifier: GPL-2.0
# bash completion of hbctl(8)

# The first column of a table, from the network namespace in the command line
_hbctl_column()
{
	local i netns=()

	for ((i = 1; i < COMP_CWORD - 1; i++)); do
		[[ ${COMP_WORDS[i]} == @(-n|--netns) ]] &&
			netns=(-n "${COMP_WORDS[i + 1]}")
	done
	hbctl "${netns[@]}" --color=never "${@:2}" 2>/dev/null |
		awk -v column="$1" '!NF { exit } NR > 1 { print $column }'
}

_hbctl_peers()
{
	_hbctl_column 1 peer show
}

_hbctl_services()
{
	_hbctl_column 1 service show
}

_hbctl_groups()
{
	hbctl -j group 2>/dev/null | grep -o '"group":"[^"]*' | cut -d'"' -f4 | uniq
}

_hbctl_reply()
{
	mapfile -t COMPREPLY < <(compgen -W "$1" -- "$cur")
}

# What may follow the last word; returns 1 if it takes no value.
_hbctl_value()
{
	case $prev in
	-n | --netns)
		_hbctl_reply "$(ip netns list 2>/dev/null | cut -d' ' -f1)"
		;;
	key-file | bfd-key | state-file)
		mapfile -t COMPREPLY < <(compgen -f -- "$cur")
		;;
	key-slot | key-send | key-clear)
		_hbctl_reply "1 2"
		;;
	auth)
		_hbctl_reply "none node-key peer-key"
		;;
	protocol)
		_hbctl_reply "native bfd"
		;;
	multihop | passive | c-bit | withdraw | report-absent | strict)
		_hbctl_reply "yes no"
		;;
	bfd-auth)
		_hbctl_reply "none simple keyed-md5 meticulous-md5 keyed-sha1 meticulous-sha1"
		;;
	service)
		# as the first word, it is an object
		[[ ${COMP_WORDS[*]} == *" "@(peer|workers)" "* ]] || return 1
		_hbctl_reply "$(_hbctl_services)"
		;;
	skip)
		_hbctl_reply "$(_hbctl_peers)"
		;;
	handler)
		mapfile -t COMPREPLY < <(compgen -c -- "$cur")
		;;
	profile)
		_hbctl_reply "default lan-fast wan"
		;;
	detect)
		# of a service, and for tune, it is a duration
		[[ ${COMP_WORDS[*]} != *\ service\ * && ${COMP_WORDS[*]} != *\ tune\ * ]] || return 0
		_hbctl_reply "fixed adaptive"
		;;
	state)
		if [[ ${COMP_WORDS[*]} == *" service "* ]]; then
			_hbctl_reply "up frozen exited failed stopped maintenance unknown"
			return
		fi
		_hbctl_reply "init up down left admin-down"
		;;
	dev)
		_hbctl_reply "$(ls /sys/class/net)"
		;;
	user)
		mapfile -t COMPREPLY < <(compgen -u -- "$cur")
		;;
	name | addr | local | device-return | port | interval | multiplier | floor | ceiling | hold-up | return-within | for | within | unit | mistakes | since | \
		owner | rx-interval | min-ttl | bfd-key-send | grace | shared-grace | handler-timeout | \
		--since | --lines | --count | --duration | --rcvbuf | --exec | --timeout) ;;
	*)
		return 1
		;;
	esac
}

_hbctl_words()
{
	local keys="key-file key-slot key-send"
	local peer="addr dev local wait-dev port profile interval multiplier"
	peer+=" detect floor ceiling hold-up return-within device-return auth $keys"
	peer+=" owner protocol rx-interval multihop min-ttl passive c-bit service"
	peer+=" withdraw bfd-auth bfd-key bfd-key-send"

	case ${words[*]} in
	"") _hbctl_reply "status apply config node peer path service group lease move patroni members ok-to-stop leave module top watch monitor events workers wait check metrics stats tune doctor key help" ;;
	node) _hbctl_reply "show set del maintenance yield machine" ;;
	"node yield") _hbctl_reply "end" ;;
	"node maintenance" | "peer maintenance "*) _hbctl_reply "for end" ;;
	"node set"*) _hbctl_reply "name port $keys key-clear report-absent strict" ;;
	peer) _hbctl_reply "show add set del enable disable maintenance" ;;
	"peer show") _hbctl_reply "state $(_hbctl_peers)" ;;
	"peer show "*) _hbctl_reply "state" ;;
	"peer set" | "peer maintenance" | "stats peers" | "path show" | "path add" | \
		"path set" | "path del" | ok-to-stop)
		_hbctl_reply "$(_hbctl_peers)"
		;;
	"peer del" | "peer enable" | "peer disable")
		_hbctl_reply "all $(_hbctl_peers)"
		;;
	"peer add "*) _hbctl_reply "$peer disabled" ;;
	"peer set "*) _hbctl_reply "$peer key-clear" ;;
	path) _hbctl_reply "show add set del" ;;
	"path add "* | "path set "*" "*) _hbctl_reply "addr local wait-dev port" ;;
	"path del "*" "*) ;;
	"path set "* | "path del "*)
		_hbctl_reply "$(_hbctl_column 3 path show "${words[2]}")"
		;;
	service) _hbctl_reply "show add set run wait del" ;;
	watch | "service show" | "service set" | "service run" | "service wait" | "service del") _hbctl_reply "$(_hbctl_services)" ;;
	"service add "*) _hbctl_reply "state user detect unit" ;;
	"service set "* | "service wait "*) _hbctl_reply "state" ;;
	group | lease | move) _hbctl_reply "$(_hbctl_groups)" ;;
	"move "*" "*) ;;
	"move "*) _hbctl_reply "$(_hbctl_peers)" ;;
	"lease "*" "*) ;;
	"lease "*) _hbctl_reply "request release" ;;
	apply) mapfile -t COMPREPLY < <(compgen -f -- "$cur") ;;
	leave) _hbctl_reply "reboot shutdown" ;;
	events | monitor) _hbctl_reply "since" ;;
	workers) _hbctl_reply "show service grace shared-grace skip state-file handler handler-timeout" ;;
	"workers show"*) _hbctl_reply "service state-file" ;;
	workers*) _hbctl_reply "service grace shared-grace skip state-file handler handler-timeout" ;;
	wait) _hbctl_reply "up down left confirmed takeover" ;;
	"wait "*) _hbctl_reply "all $(_hbctl_peers)" ;;
	check*) _hbctl_reply "$(_hbctl_peers)" ;;
	stats) _hbctl_reply "peers" ;;
	tune) _hbctl_reply "within mistakes $(_hbctl_peers)" ;;
	"tune "*) _hbctl_reply "within mistakes" ;;
	module) _hbctl_reply "reload" ;;
	patroni) _hbctl_reply "setup" ;;
	key) _hbctl_reply "generate" ;;
	"key generate") mapfile -t COMPREPLY < <(compgen -f -- "$cur") ;;
	esac
}

# The options that only this command takes
_hbctl_options()
{
	local time="--timestamp --no-timestamp"

	case "${words[*]} " in
	" " | "status "* | "node " | "peer " | "path " | "node show "* | "peer show "* | "path show "*)
		echo --details --stats
		;;
	"node set "* | "peer set "* | "peer del "* | "peer disable "* | "path del "* | "move "*)
		echo --force
		;;
	"service " | "service show "* | "tune "*) echo --details ;;
	"service wait "* | "wait "*) echo --timeout ;;
	"apply "*) echo --check --syntax --diff --force --assert-holder ;;
	"ok-to-stop "*) echo --claim --timeout ;;
	"module reload "*) echo --timeout --force ;;
	"monitor "*) echo "$time" --count --duration --rcvbuf --exec ;;
	"events "*) echo "$time" --lines --follow ;;
	"workers show"*) ;;
	"workers "*) echo "$time" ;;
	"stats "*) echo --histogram --details ;;
	"doctor "*) echo --report ;;
	esac
}

_hbctl()
{
	local cur=${COMP_WORDS[COMP_CWORD]} prev=${COMP_WORDS[COMP_CWORD - 1]}
	local words=() i

	COMPREPLY=()
	_hbctl_value && return
	for ((i = 1; i < COMP_CWORD; i++)); do
		case ${COMP_WORDS[i]} in
		-n | --netns | --since | --lines | --count | --duration | --rcvbuf | --exec | --timeout)
			((i++))
			;;
		-*) ;;
		*) words+=("${COMP_WORDS[i]}") ;;
		esac
	done
	if [[ $cur == -* ]]; then
		_hbctl_reply "--json --netns --color --version --help $(_hbctl_options)"
	else
		_hbctl_words
	fi
}

complete -F _hbctl hbctl
