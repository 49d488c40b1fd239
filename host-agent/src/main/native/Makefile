# Builds the native programs of the agent:  make OUT=<dir>
# Needs gcc (or CC=...), make and the libc and kernel headers; links with nothing but libc.
OUT ?= ../../../target/native
ifeq ($(origin CC),default)
CC = gcc
endif

CFLAGS ?= -O2
WARNINGS = -Wall -Wextra -Werror -Wformat=2 -Wshadow -Wconversion -Wstrict-prototypes -Wmissing-prototypes
HARDENING = -fstack-protector-strong -fPIE -D_FORTIFY_SOURCE=2 $(ARCH_HARDENING)
LINK_HARDENING = -pie -Wl,-z,relro,-z,now,-z,noexecstack

# Both options exist on x86-64 only, or mean something else elsewhere.
ifeq ($(shell uname -m),x86_64)
ARCH_HARDENING = -fcf-protection=full -fstack-clash-protection
endif

BUILD = $(CC) $(CPPFLAGS) -std=c11 -D_GNU_SOURCE $(CFLAGS) $(WARNINGS) $(HARDENING)

LANE = lane.c lane_file.c lane_frames.c lane_target.c lane_steps.c lane_lock.c lane_probe.c lane_look.c \
	lane_mount.c lane_names.c lane_rbd.c lane_librbd.c lane_rados.c lane_librados.c descriptors.c words.c
KEEPER = keeper.c keeper_handover.c keeper_shm.c keeper_watchdog.c keeper_holder.c keeper_loop.c keeper_realtime.c \
	keeper_spare.c keeper_timeout.c descriptors.c words.c
HELPER = helper.c helper_line.c helper_incarnation.c helper_run.c helper_list.c helper_identity.c helper_proc.c \
	helper_targets.c helper_spawn.c helper_verdict.c helper_found.c helper_blows.c helper_disks.c helper_late.c \
	helper_reader.c helper_flush.c helper_drbd.c helper_sockets.c helper_report.c helper_kernel.c pidfd.c \
	descriptors.c words.c
POWER = power.c descriptors.c words.c
HOOK = hook.c hook_files.c hook_ask.c hook_mark.c hook_start.c hook_ticket.c helper_list.c helper_identity.c \
	helper_proc.c pidfd.c descriptors.c words.c
STAND_IN_CORE = stand_in_core.c stand_in_brief.c stand_in_wire.c payload.c hmac.c
STAND_IN = stand_in.c stand_in_host.c stand_in_net.c $(STAND_IN_CORE) keeper_realtime.c pidfd.c helper_proc.c \
	stand_in_vms.c stand_in_changes.c stand_in_promises.c descriptors.c words.c
FREEZE = freeze.c freeze_filter.c freeze_program.c freeze_queues.c freeze_netlink.c freeze_vms.c freeze_storage.c \
	freeze_mounts.c freeze_devices.c freeze_files.c freeze_taps.c freeze_text.c helper_list.c helper_identity.c \
	helper_proc.c pidfd.c descriptors.c words.c
DISCONNECT = disconnect.c pidfd.c helper_proc.c descriptors.c words.c
FENCE_SHELL = fence_shell.c descriptors.c words.c
HEADERS = $(wildcard *.h)

PROGRAMS = $(OUT)/qf-lane $(OUT)/qf-keeper $(OUT)/qf-fence-helper $(OUT)/qf-fence-shell $(OUT)/qf-hook $(OUT)/qf-power \
	$(OUT)/qf-stand-in $(OUT)/qf-freeze $(OUT)/qf-disconnect $(OUT)/qf-drbd-demote $(OUT)/qf-ipmitool
# For the simulator; no package has it.
CORE_LIBRARY = $(OUT)/libstand-in-core.so

.PHONY: all programs clean
all: programs $(CORE_LIBRARY)
programs: $(PROGRAMS)

# Each program is one compiler call over its few files: nothing to go stale in between. The result is renamed
# into place, so that a reader never meets a half-written program.
define program
	@mkdir -p $(OUT)
	$(BUILD) $(filter %.c,$^) $(LINK_HARDENING) $(LIBS) -o $@.tmp
	@mv $@.tmp $@
endef

$(OUT)/qf-lane: LIBS = -pthread -ldl
$(OUT)/qf-lane: $(LANE) $(HEADERS) Makefile
	$(program)

$(OUT)/qf-keeper: $(KEEPER) $(HEADERS) Makefile
	$(program)

$(OUT)/qf-stand-in: $(STAND_IN) $(HEADERS) Makefile
	$(program)

$(CORE_LIBRARY): LINK_HARDENING = -shared -fPIC
$(CORE_LIBRARY): $(STAND_IN_CORE) $(HEADERS) Makefile
	$(program)

$(OUT)/qf-fence-helper: $(HELPER) $(HEADERS) Makefile
	$(program)

$(OUT)/qf-fence-shell: $(FENCE_SHELL) $(HEADERS) Makefile
	$(program)

$(OUT)/qf-freeze: $(FREEZE) $(HEADERS) Makefile
	$(program)

$(OUT)/qf-disconnect: $(DISCONNECT) $(HEADERS) Makefile
	$(program)

$(OUT)/qf-power: $(POWER) $(HEADERS) Makefile
	$(program)

$(OUT)/qf-hook: $(HOOK) $(HEADERS) Makefile
	$(program)

$(OUT)/qf-drbd-demote: drbd_demote.sh
	install -D -m 755 $< $@

$(OUT)/qf-ipmitool: ipmitool.sh
	install -D -m 755 $< $@

clean:
	rm -f $(PROGRAMS) $(CORE_LIBRARY)
