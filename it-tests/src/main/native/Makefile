# make OUT=dir : the lab's native programs. Needs gcc, libfuse3-dev, and libc's static library for the guest. Without
# libfuse3-dev the lab's storage is left out: the loopback demonstration has none, and the lab says what is missing.
OUT ?= .
CFLAGS ?= -O2 -g -Wall -Wextra -Werror
FUSE = /usr/include/fuse3
PROGRAMS = $(if $(wildcard $(FUSE)/fuse.h),qf-stallfs) qf-boxwatch qf-relay qf-guest qf-loophost qf-loopvm \
	qf-devices.so

all: $(addprefix $(OUT)/,$(PROGRAMS))

$(OUT)/qf-stallfs: qf-stallfs.c stallfs_gate.c stallfs.h
	@mkdir -p $(OUT)
	$(CC) $(CFLAGS) -D_FILE_OFFSET_BITS=64 -I$(FUSE) -o $@ qf-stallfs.c stallfs_gate.c -lfuse3 -lpthread

$(OUT)/qf-boxwatch: qf-boxwatch.c
	@mkdir -p $(OUT)
	$(CC) $(CFLAGS) -o $@ $<

$(OUT)/qf-relay: qf-relay.c
	@mkdir -p $(OUT)
	$(CC) $(CFLAGS) -o $@ $< -lpthread

$(OUT)/qf-loophost: qf-loophost.c
	@mkdir -p $(OUT)
	$(CC) $(CFLAGS) -o $@ $<

$(OUT)/qf-loopvm: qf-loopvm.c
	@mkdir -p $(OUT)
	$(CC) $(CFLAGS) -o $@ $<

$(OUT)/qf-devices.so: qf-devices.c
	@mkdir -p $(OUT)
	$(CC) $(CFLAGS) -shared -fPIC -o $@ $<

# Static: it is the only program in its guest.
$(OUT)/qf-guest: qf-guest.c
	@mkdir -p $(OUT)
	$(CC) $(CFLAGS) -static -o $@ $<

clean:
	rm -f $(addprefix $(OUT)/,$(PROGRAMS))

.PHONY: all clean
