/*
 * qf-guest: the only program in a lab VM, its PID 1, and one half of the two-writer detector.
 *
 * Every 200 ms it writes one 4096-byte block to its own place on the shared disk, O_DIRECT: which host it runs on, a
 * nonce of this boot, a counter. The place is chosen by host (qf.slot=N on the kernel command line), so two hosts that
 * run the same VM write side by side, and whoever samples the disk from outside sees both counters move.
 * Block: "QFGUEST1 host=h1 nonce=0123456789abcdef counter=17 uptime=1.234 vm=UUID\n", zero padded. The UUID is the
 * machine's own, from SMBIOS: it tells which VM wrote a disk.
 *
 * With qf.agent=SECONDS it also plays a qemu guest agent on the first virtio serial port, from that long after its
 * boot. Beside what libvirt and the host agent ask, it takes the commands qf-mute (the guest agent hangs), qf-hang (the
 * writer stops too) and qf-quit (the writer stops, and the guest agent closes its port).
 *
 * It also changes its memory as the lab's step dirty-memory orders. The order is in page registers of the unused DMA
 * controller, which qemu's monitor can set, and which migrate with the VM.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/reboot.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/io.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/random.h>
#include <sys/reboot.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static char command_line[4096];
/* Shared with the guest agent's process. */
static volatile int *is_idle;

static void say(const char *text) {
    int error = errno, fd = open("/dev/console", O_WRONLY);
    if (fd < 0) return;
    dprintf(fd, "qf-guest: %s (errno %d, %s)\n", text, error, strerror(error));
    close(fd);
}

static const char *parameter(const char *name, const char *fallback) {
    static char value[4][128];
    static int turn;
    const char *at = strstr(command_line, name);
    if (!at) return fallback;
    char *out = value[turn++ % 4];
    sscanf(at + strlen(name), "%127s", out);
    return out;
}

/* The initramfs holds the modules in the order in which they must be loaded, named 00.ko, 01.ko, ... */
static void load_modules(void) {
    for (int i = 0; i < 32; i++) {
        char path[32];
        snprintf(path, sizeof path, "/modules/%02d.ko", i);
        int fd = open(path, O_RDONLY | O_CLOEXEC);
        if (fd < 0) return;
        if (syscall(SYS_finit_module, fd, "", 0)) say("a module did not load");
        close(fd);
    }
}

static double uptime(void) {
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return (double)t.tv_sec + (double)t.tv_nsec / 1e9;
}

static const char *own_uuid(void) {
    static char uuid[37];
    int fd = open("/sys/class/dmi/id/product_uuid", O_RDONLY);
    if (fd < 0 || read(fd, uuid, sizeof uuid - 1) < 0) say("no UUID in SMBIOS");
    return uuid;
}

enum { DIRTY_MIB = 0x82, DIRTY_RATE_LOW = 0x83, DIRTY_RATE_HIGH = 0x87, PAGES_PER_MIB = 256 };

/* Each 20 ms of its own time it does the same work, so that a throttled guest changes less memory. */
static void dirty_for_ever(void) {
    volatile char *memory =
        mmap(NULL, 255 << 20, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (memory == MAP_FAILED) say("no memory to change"), _exit(1);
    for (unsigned long page = 0;; usleep(20000)) {
        unsigned long pages = inb(DIRTY_MIB) * PAGES_PER_MIB;
        unsigned long work = (inb(DIRTY_RATE_HIGH) << 8 | inb(DIRTY_RATE_LOW)) * PAGES_PER_MIB / 50;
        for (work = work < pages ? work : pages; work > 0; work--) {
            page = (page + 1) % pages;
            memory[page * 4096] = 1; /* qemu sends no page of zeros */
        }
    }
}

static void write_for_ever(int disk, int slot, const char *host, const char *vm) {
    unsigned char seed[8] = {0};
    void *block = NULL;
    if (getrandom(seed, sizeof seed, GRND_NONBLOCK) < (ssize_t)sizeof seed) {
        struct timespec t;
        clock_gettime(CLOCK_REALTIME, &t);
        memcpy(seed, &t.tv_nsec, sizeof seed);
    }
    if (posix_memalign(&block, 4096, 4096)) return;
    int awaits_order = ioperm(DIRTY_MIB, DIRTY_RATE_HIGH - DIRTY_MIB + 1, 1) == 0;
    for (unsigned long counter = 1;; counter++) {
        if (awaits_order && inb(DIRTY_MIB)) {
            awaits_order = 0;
            if (fork() == 0) dirty_for_ever();
        }
        while (is_idle && *is_idle) usleep(200000);
        memset(block, 0, 4096);
        snprintf(block, 4096, "QFGUEST1 host=%s nonce=%02x%02x%02x%02x%02x%02x%02x%02x counter=%lu uptime=%.3f vm=%s\n",
                 host, seed[0], seed[1], seed[2], seed[3], seed[4], seed[5], seed[6], seed[7], counter, uptime(), vm);
        if (pwrite(disk, block, 4096, 4096L * slot) != 4096) say("a write failed");
        usleep(200000);
    }
}

/* A VM whose definition is the same on all hosts reads its host's name from a second disk, which each host has. */
static const char *host_on_disk(void) {
    static char name[16];
    int fd = -1;
    for (int tries = 0; tries < 1000 && (fd = open("/dev/vdb", O_RDONLY)) < 0; tries++) usleep(5000);
    if (fd < 0 || read(fd, name, sizeof name - 1) < 0) say("no host name on /dev/vdb");
    return name;
}

static void answer(int port, const char *request) {
    static int is_frozen;
    const char *id = strstr(request, "\"id\":");
    if (strstr(request, "guest-sync") && id) {
        dprintf(port, "{\"return\":%llu}\n", strtoull(id + 5, NULL, 10));
    } else if (strstr(request, "guest-fsfreeze-status")) {
        dprintf(port, "{\"return\":\"%s\"}\n", is_frozen ? "frozen" : "thawed");
    } else if (strstr(request, "guest-fsfreeze-")) {
        *is_idle = is_frozen = strstr(request, "thaw") == NULL;
        dprintf(port, "{\"return\":1}\n");
    } else {
        dprintf(port, "{\"return\":{}}\n");
    }
    if (strstr(request, "qf-hang") || strstr(request, "qf-quit")) *is_idle = 1;
    if (strstr(request, "qf-quit")) sleep(1), _exit(0);
    while (strstr(request, "qf-")) pause();
}

static void start_guest_agent(unsigned delay_s) {
    is_idle = mmap(NULL, sizeof *is_idle, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (fork() != 0) return;
    int module = open("/modules/serial.ko", O_RDONLY); /* absent where the driver is built in */
    if (module >= 0 && syscall(SYS_finit_module, module, "", 0)) say("no virtio serial module");
    sleep(delay_s);
    int port = -1;
    for (int tries = 0; port < 0 && tries < 1000; tries++, usleep(5000)) {
        char path[32];
        snprintf(path, sizeof path, "/dev/vport%dp1", tries % 8);
        port = open(path, O_RDWR);
    }
    if (port < 0) say("no virtio serial port"), _exit(1);
    for (;;) {
        char request[1024] = {0};
        if (read(port, request, sizeof request - 1) > 0) answer(port, request);
        else usleep(100000); /* libvirt is not connected */
    }
}

int main(void) {
    mkdir("/proc", 0755), mkdir("/dev", 0755), mkdir("/sys", 0755);
    mount("sys", "/sys", "sysfs", 0, NULL);
    mount("proc", "/proc", "proc", 0, NULL);
    mount("dev", "/dev", "devtmpfs", 0, NULL);
    int fd = open("/proc/cmdline", O_RDONLY);
    if (fd >= 0 && read(fd, command_line, sizeof command_line - 1) < 0) say("no command line");
    load_modules();
    if (*parameter("qf.agent=", "")) start_guest_agent((unsigned)atoi(parameter("qf.agent=", "")));
    const char *host = parameter("qf.host=", "?");
    int slot = atoi(parameter("qf.slot=", "0")), disk = -1;
    if (slot == 0) {
        host = host_on_disk();
        slot = atoi(host + 1);
    }
    for (int tries = 0; disk < 0 && tries < 1000; tries++) {
        disk = open("/dev/vda", O_WRONLY | O_DIRECT | O_DSYNC);
        if (disk < 0) usleep(5000);
    }
    if (disk < 0) say("no disk /dev/vda");
    else say("writing");
    write_for_ever(disk, slot, host, own_uuid());
    reboot(LINUX_REBOOT_CMD_POWER_OFF);
    return 0;
}
