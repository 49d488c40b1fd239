#include "keeper_watchdog.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/watchdog.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "keeper_holder.h"
#include "keeper_timeout.h"

/* ipmi_watchdog takes any number, and wraps around at 6553 s. */
#define LONGEST_TIMEOUT_S 6000

/* Any byte feeds a watchdog, 'V' excepted: that one announces an orderly close. */
static const char feed_byte = '.';
static const char disarm_byte = 'V';

/* What the device must be for its promise to hold. Each of these would let a host live on that others count as
 * reset, so each is a refusal and not a warning. */
static const char *judge(const char *identity, unsigned long options, bool accept_softdog) {
    if (strcmp(identity, KEEPER_SOFTDOG) == 0 && !accept_softdog)
        return "it is softdog, which a locked-up CPU can stop; only watchdog.accept: softdog lets it count";
    if ((options & WDIOF_MAGICCLOSE) == 0)
        return "this watchdog disarms when its owner dies (no magic close)";
    if ((options & WDIOF_ALARMONLY) != 0)
        return "this watchdog raises an alarm and resets nothing";
    return NULL;
}

static bool read_line(const char *directory, const char *name, char *line, size_t room) {
    char path[96];
    (void)snprintf(path, sizeof path, "%s/%s", directory, name);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return false;
    ssize_t n = read(fd, line, room - 1);
    (void)close(fd); /* it was only read */
    line[n < 0 ? 0 : n] = '\0';
    line[strcspn(line, "\n")] = '\0';
    return n > 0;
}

/* ipmi_watchdog does magic close without announcing it. It is outside the watchdog class: its settings are module
 * parameters, and watchdog0 is another device. */
static const char *judge_ipmi(struct keeper_watchdog *watchdog) {
    static const char parameters[] = "/sys/module/ipmi_watchdog/parameters";
    char line[32];
    watchdog->nowayout = false;
    if (!read_line(parameters, "action", line, sizeof line))
        return "the action of ipmi_watchdog cannot be read from /sys/module";
    if (strcmp(line, "reset") != 0 && strcmp(line, "power_cycle") != 0 && strcmp(line, "power_off") != 0)
        return "ipmi_watchdog is set to reset nothing; load it with action=reset";
    watchdog->nowayout = !read_line(parameters, "nowayout", line, sizeof line) || (line[0] != 'N' && line[0] != '0');
    return NULL;
}

static const char *judge_device(struct keeper_watchdog *watchdog) {
    struct watchdog_info info;
    memset(&info, 0, sizeof info);
    if (ioctl(watchdog->fd, WDIOC_GETSUPPORT, &info) != 0)
        return "it is not a watchdog device";
    _Static_assert(sizeof info.identity == KEEPER_IDENTITY_SIZE, "the kernel's identity has 32 bytes");
    memcpy(watchdog->identity, info.identity, KEEPER_IDENTITY_SIZE);
    watchdog->identity[KEEPER_IDENTITY_SIZE - 1] = 0;
    if (strcmp(watchdog->identity, KEEPER_IPMI) == 0)
        return judge_ipmi(watchdog);
    return judge(watchdog->identity, info.options, watchdog->accept_softdog);
}

/* A driver refuses a timeout below its minimum and keeps its default, often 30 s. Takes the shortest one that it
 * accepts. Returns 0 or an errno. */
static int set_at_least(int fd, int least) {
    int current = 0;
    (void)ioctl(fd, WDIOC_GETTIMEOUT, &current); /* unknown: only `least` is tried */
    for (int next = least;; next++) {
        int seconds = next;
        if (ioctl(fd, WDIOC_SETTIMEOUT, &seconds) == 0)
            return 0;
        if (errno != EINVAL || next + 1 >= current)
            return errno;
    }
}

/* The device counts in whole seconds. Rounded down: a watchdog that bites later than asked breaks the terms that
 * others compute with. What it really took is read back; a device that does not tell is none.
 *
 * An armed host keeps its timeout, also a lowered one. Setting one feeds, and that would be a second feed after one
 * check. */
static const char *set_timeout(struct keeper_watchdog *watchdog) {
    int seconds = 0;
    if (watchdog->running_ms != 0 && ioctl(watchdog->fd, WDIOC_GETTIMEOUT, &seconds) == 0 && seconds >= 1 &&
        (uint64_t)seconds * 1000 <= watchdog->running_ms) {
        watchdog->timeout_ms = watchdog->running_ms;
        watchdog->device_ms = (uint64_t)seconds * 1000;
        return NULL;
    }
    seconds = (int)(watchdog->timeout_ms / 1000);
    int error = set_at_least(watchdog->fd, seconds < 1 ? 1 : seconds);
    if (error != 0 && error != ENOTTY && error != EOPNOTSUPP && error != EINVAL)
        return "the timeout cannot be set";
    seconds = 0;
    if (ioctl(watchdog->fd, WDIOC_GETTIMEOUT, &seconds) != 0 || seconds < 1)
        return "the watchdog does not report its timeout";
    watchdog->timeout_ms = (uint64_t)seconds * 1000;
    watchdog->device_ms = watchdog->timeout_ms;
    return NULL;
}

/* A line of what the kernel tells of the device while it is shut. /dev/watchdog itself is a misc device and a second
 * name of watchdog0. */
static bool told(const struct stat *st, const char *name, char *line, size_t room) {
    char device[48];
    (void)snprintf(device, sizeof device, "/sys/dev/char/%u:%u", major(st->st_rdev), minor(st->st_rdev));
    return read_line(device, name, line, room) || read_line("/sys/class/watchdog/watchdog0", name, line, room);
}

static bool is_nowayout(const struct stat *st) {
    char line[8];
    return told(st, "nowayout", line, sizeof line) && line[0] == '1';
}

/* Opening arms it, and such a driver never disarms: a refusal behind the open would reset a healthy host. */
static const char *judge_shut(const struct keeper_watchdog *watchdog, const struct stat *st) {
    char identity[KEEPER_IDENTITY_SIZE + 1];
    char options[24];
    if (!watchdog->nowayout || !told(st, "identity", identity, sizeof identity))
        return NULL;
    /* Linux before 6.4 does not tell them. */
    bool known = told(st, "options", options, sizeof options);
    return judge(identity, known ? strtoul(options, NULL, 16) : WDIOF_MAGICCLOSE, watchdog->accept_softdog);
}

/* Not every driver knows; what it does not say is unknown. */
static uint64_t boot_status(int fd) {
    int status = 0;
    if (ioctl(fd, WDIOC_GETBOOTSTATUS, &status) != 0)
        return KEEPER_BOOT_UNKNOWN;
    return (status & WDIOF_CARDRESET) != 0 ? KEEPER_BOOT_BY_WATCHDOG : KEEPER_BOOT_ORDINARY;
}

static bool open_device(struct keeper_watchdog *watchdog, const char **why) {
    struct stat st;
    /* Looked at before it is opened: opening a tape drive or a terminal by mistake has effects of its own. */
    if (stat(watchdog->path, &st) != 0) {
        *why = errno == ENOENT ? keeper_missing_said() : strerror(errno);
        return false;
    }
    if (!S_ISCHR(st.st_mode)) {
        *why = "it is not a character device";
        return false;
    }
    watchdog->nowayout = is_nowayout(&st);
    *why = judge_shut(watchdog, &st);
    if (*why != NULL)
        return false;
    watchdog->fd = open(watchdog->path, O_WRONLY | O_CLOEXEC);
    if (watchdog->fd < 0) {
        *why = errno == EBUSY ? keeper_holder_said() : strerror(errno);
        return false;
    }
    watchdog->boot_status = boot_status(watchdog->fd);
    *why = judge_device(watchdog);
    if (*why == NULL)
        *why = set_timeout(watchdog);
    if (*why == NULL)
        return true;
    /* Opening has armed it. A refusal must not reset the host. */
    if (!keeper_watchdog_disarm(watchdog) || watchdog->nowayout)
        *why = "the watchdog was refused and cannot be disarmed: the host will be reset";
    return false;
}

/* Never waits for a reader, and a write never waits for room: a lab that does not read must not stop the ticks. */
static void try_fifo(struct keeper_watchdog *watchdog) {
    struct stat st;
    int fd = open(watchdog->path, O_WRONLY | O_NONBLOCK | O_CLOEXEC);
    if (fd < 0)
        return; /* ENXIO: no reader yet; ENOENT: not made yet. The next tick tries again. */
    if (fstat(fd, &st) == 0 && S_ISFIFO(st.st_mode))
        watchdog->fd = fd;
    else
        (void)close(fd); /* not ours to write to */
}

bool keeper_watchdog_open(struct keeper_watchdog *watchdog, const char **why) {
    watchdog->fd = -1;
    watchdog->asked_ms = watchdog->timeout_ms;
    watchdog->device_ms = watchdog->timeout_ms;
    if (watchdog->kind == KEEPER_KIND_DEVICE)
        return open_device(watchdog, why);
    if (watchdog->kind == KEEPER_KIND_FIFO)
        try_fifo(watchdog);
    return true;
}

/* A pretimeout panics the host before the timeout, with hpwdt 9 s before. Clearing it feeds some devices, so it takes
 * the place of a feed that the keeper's rule has allowed. That also covers a device taken over from an older keeper. */
static bool clears_pretimeout(struct keeper_watchdog *watchdog) {
    int seconds = 0;
    if (watchdog->kind != KEEPER_KIND_DEVICE || watchdog->pretimeout_checked)
        return false;
    watchdog->pretimeout_checked = true;
    if (ioctl(watchdog->fd, WDIOC_GETPRETIMEOUT, &seconds) != 0 || seconds == 0)
        return false;
    seconds = 0;
    (void)ioctl(watchdog->fd, WDIOC_SETPRETIMEOUT, &seconds); /* an early reset breaks no proof */
    return true;
}

/* ipmi_watchdog reports a failed command to its BMC only for a timeout, which it sends together with the state. */
static bool restores_timeout(const struct keeper_watchdog *watchdog) {
    int seconds = (int)(watchdog->timeout_ms / 1000);
    if (ioctl(watchdog->fd, WDIOC_SETTIMEOUT, &seconds) != 0 && errno != ENOTTY && errno != EOPNOTSUPP &&
        errno != EINVAL)
        return false;
    return ioctl(watchdog->fd, WDIOC_GETTIMEOUT, &seconds) == 0 && (uint64_t)seconds * 1000 == watchdog->timeout_ms;
}

static bool set_option(const struct keeper_watchdog *watchdog, int option) {
    return ioctl(watchdog->fd, WDIOC_SETOPTIONS, &option) == 0;
}

/* No ioctl tells the longest timeout, so this searches for it. The last one that the driver accepts stands. */
static void lengthen(const struct keeper_watchdog *watchdog) {
    int accepted = (int)(watchdog->timeout_ms / 1000);
    for (int refused = LONGEST_TIMEOUT_S + 1; refused - accepted > 1;) {
        int tried = (accepted + refused) / 2;
        int seconds = tried;
        if (ioctl(watchdog->fd, WDIOC_SETTIMEOUT, &seconds) == 0)
            accepted = tried;
        else
            refused = tried;
    }
}

void keeper_watchdog_idle(struct keeper_watchdog *watchdog) {
    if (watchdog->kind == KEEPER_KIND_FIFO) {
        watchdog->is_stopped = keeper_watchdog_disarm(watchdog);
        return;
    }
    watchdog->was_disabled = !watchdog->nowayout && set_option(watchdog, WDIOS_DISABLECARD);
    watchdog->is_stopped = watchdog->was_disabled && restores_timeout(watchdog);
    if (!watchdog->is_stopped)
        lengthen(watchdog);
}

bool keeper_watchdog_wake(struct keeper_watchdog *watchdog) {
    watchdog->is_stopped = false;
    if (watchdog->kind == KEEPER_KIND_FIFO)
        return keeper_watchdog_feed(watchdog, watchdog->timeout_ms);
    watchdog->device_ms = watchdog->timeout_ms; /* restored below, or it goes on idling */
    return (!watchdog->was_disabled || set_option(watchdog, WDIOS_ENABLECARD)) && restores_timeout(watchdog);
}

bool keeper_watchdog_feed(struct keeper_watchdog *watchdog, uint64_t timeout_ms) {
    if (watchdog->is_stopped)
        return false;
    if (watchdog->fd < 0 && watchdog->kind == KEEPER_KIND_FIFO)
        try_fifo(watchdog);
    if (watchdog->fd < 0)
        return false;
    if (timeout_ms != watchdog->device_ms)
        return keeper_timeout_set(watchdog, timeout_ms);
    if (clears_pretimeout(watchdog))
        return false;
    if (write(watchdog->fd, &feed_byte, 1) == 1)
        return true;
    if (watchdog->kind == KEEPER_KIND_FIFO && errno == EPIPE) {
        (void)close(watchdog->fd); /* its reader is gone; a device is NEVER closed here: that might disarm it */
        watchdog->fd = -1;
    }
    return false;
}

bool keeper_watchdog_disarm(struct keeper_watchdog *watchdog) {
    if (watchdog->fd < 0)
        return true;
    if (write(watchdog->fd, &disarm_byte, 1) != 1 && !(watchdog->kind == KEEPER_KIND_FIFO && errno == EPIPE))
        return false;
    (void)close(watchdog->fd); /* the descriptor is gone whatever close says */
    watchdog->fd = -1;
    return true;
}
