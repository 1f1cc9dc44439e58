# SPDX-License-Identifier: GPL-2.0
# Builds hbctl and libhb into O, ../build/hbctl by default; V=1 shows the commands.

O	?= $(CURDIR)/../build/hbctl
PREFIX	?= /usr/local
SBINDIR	?= $(PREFIX)/sbin
LIBDIR	?= $(PREFIX)/lib
MANDIR	?= $(PREFIX)/share/man
COMPDIR	?= $(PREFIX)/share/bash-completion/completions
UNITDIR	?= $(PREFIX)/lib/systemd/system
TMPFILESDIR ?= $(PREFIX)/lib/tmpfiles.d
VERSION	?= $(shell cat $(CURDIR)/../VERSION)
PKG_CONFIG ?= pkg-config

SRCS	:= $(wildcard *.c libhb/*.c)
OBJS	:= $(SRCS:%.c=$(O)/%.o)
UNITS	:= $(wildcard *.service *.target *.timer)
LIB	:= libhb.so.0
LIB_OBJS := $(filter $(O)/libhb/%,$(OBJS))
LIB_LIBS := libnl-3.0 libnl-genl-3.0
LIBS	:= $(LIB_LIBS) ncursesw
PROGRAMS := hbctl hb-act hb-units hb-etcd hb-ring
DAEMON_OBJS := $(patsubst %.c,$(O)/%.o,$(wildcard act/*.c units/*.c etcd/*.c ring/*.c))
DAEMON_LIBS := libsystemd libnftables libcurl jansson \
	$(shell $(PKG_CONFIG) --exists msgpack-c && echo msgpack-c || echo msgpack)

CFLAGS	?= -O2 -g
# our linux/hb.h comes before any that is installed
# 32-bit machines know times after 2038 only if told so
HB_CPPFLAGS := -Ilibhb -I../include/uapi -D_GNU_SOURCE \
	-D_FILE_OFFSET_BITS=64 -D_TIME_BITS=64 \
	-D__SANE_USERSPACE_TYPES__ -DHB_VERSION='"$(VERSION)"' \
	$(shell $(PKG_CONFIG) --cflags $(LIBS))
HB_CFLAGS := -std=gnu11 -Wall -Wextra -Wshadow -Wstrict-prototypes \
	-Wmissing-prototypes -Wno-missing-field-initializers -MMD -MP
HB_LIBS	:= $(shell $(PKG_CONFIG) --libs $(LIBS)) -lm

ifeq ($(V),1)
Q :=
say :=
else
Q := @
say = @printf '  %-7s %s\n' $(1) $(2);
endif

all: $(PROGRAMS:%=$(O)/%) $(O)/$(LIB)

daemons: $(filter-out %/hbctl,$(PROGRAMS:%=$(O)/%))

$(O)/hbctl: $(OBJS)
	$(call say,LD,$(@F))
	$(Q)$(CC) $(CFLAGS) $(LDFLAGS) -o $@ $^ $(HB_LIBS)

$(O)/hb-act: $(filter $(O)/act/%,$(DAEMON_OBJS))
$(O)/hb-units: $(filter $(O)/units/%,$(DAEMON_OBJS))
$(O)/hb-etcd: $(filter $(O)/etcd/%,$(DAEMON_OBJS))
$(O)/hb-ring: $(filter $(O)/ring/%,$(DAEMON_OBJS)) $(O)/etcd/etcd.o
# The daemons share most files with hbctl, but need no terminal.
$(filter-out %/hbctl,$(PROGRAMS:%=$(O)/%)): $(filter-out $(O)/main.o $(O)/top%.o,$(OBJS))
	$(call say,LD,$(@F))
	$(Q)$(CC) $(CFLAGS) $(LDFLAGS) -Wl,--as-needed,-z,now -o $@ $^ $(HB_LIBS) \
		$(shell $(PKG_CONFIG) --libs $(DAEMON_LIBS)) -lresolv

$(O)/$(LIB): $(LIB_OBJS) libhb/libhb.map
	$(call say,LD,$(@F))
	$(Q)$(CC) $(CFLAGS) $(LDFLAGS) -shared -Wl,-soname,$(LIB),--no-undefined \
		-Wl,--version-script,libhb/libhb.map,--no-undefined-version -o $@ $(LIB_OBJS) \
		$(shell $(PKG_CONFIG) --libs $(LIB_LIBS))

$(LIB_OBJS): HB_CFLAGS += -fPIC
$(O)/%.o: %.c Makefile
	$(call say,CC,$<)
	$(Q)mkdir -p $(@D)
	$(Q)$(CC) $(HB_CPPFLAGS) $(CPPFLAGS) $(HB_CFLAGS) $(CFLAGS) -c -o $@ $<

install-lib: $(O)/$(LIB)
	install -D -m 0644 -t $(DESTDIR)$(LIBDIR) $(O)/$(LIB)
	ln -sf $(LIB) $(DESTDIR)$(LIBDIR)/libhb.so
	install -D -m 0644 -t $(DESTDIR)$(PREFIX)/include libhb/libhb.h
	install -D -m 0644 -t $(DESTDIR)$(MANDIR)/man3 libhb/libhb.3
	install -d $(DESTDIR)$(LIBDIR)/pkgconfig
	sed 's|@PREFIX@|$(PREFIX)|; s|@LIBDIR@|$(LIBDIR)|; s|@VERSION@|$(VERSION)|' \
		libhb/libhb.pc.in > $(DESTDIR)$(LIBDIR)/pkgconfig/libhb.pc

install: all install-lib
	install -D -m 0755 -t $(DESTDIR)$(SBINDIR) $(PROGRAMS:%=$(O)/%)
	install -D -m 0644 -t $(DESTDIR)$(MANDIR)/man8 $(PROGRAMS:=.8)
	install -D -m 0644 hb.conf.5 $(DESTDIR)$(MANDIR)/man5/hb.conf.5
	install -D -m 0644 -t $(DESTDIR)$(MANDIR)/man7 $(wildcard *.7)
	install -D -m 0644 -t $(DESTDIR)$(UNITDIR) $(UNITS)
	cd $(DESTDIR)$(UNITDIR) && sed -i 's|/usr/sbin|$(SBINDIR)|' $(UNITS)
	install -D -m 0644 hb.tmpfiles $(DESTDIR)$(TMPFILESDIR)/hb.conf
	install -D -m 0644 hbctl.bash $(DESTDIR)$(COMPDIR)/hbctl

# For tests/lint
flags:
	$(info $(filter-out -M%,$(HB_CFLAGS)) $(subst ',,$(HB_CPPFLAGS)))

clean:
	$(Q)rm -f $(OBJS:.o=.[od]) $(DAEMON_OBJS:.o=.[od]) $(PROGRAMS:%=$(O)/%) $(O)/$(LIB)

-include $(OBJS:.o=.d) $(DAEMON_OBJS:.o=.d)

.PHONY: all daemons flags install install-lib clean
