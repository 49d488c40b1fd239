#include "keeper_timeout.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/watchdog.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

/* The lab's watchdog takes a byte with this bit for a timeout in seconds. */
#define FIFO_TIMEOUT 0x80
#define FIFO_LONGEST_MS 127000
#define FIFO_ANSWER_MS 500

/* 0 if the FIFO's reader shows none. */
static uint64_t shown_ms(const struct keeper_watchdog *watchdog) {
    char path[PATH_MAX];
    char text[24] = "";
    (void)snprintf(path, sizeof path, "%s.timeout", watchdog->path);
    int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (fd < 0)
        return 0;
    ssize_t n = read(fd, text, sizeof text - 1);
    (void)close(fd); /* it was only read */
    return n > 0 ? strtoull(text, NULL, 10) : 0;
}

static uint64_t set_in_fifo(const struct keeper_watchdog *watchdog, uint64_t timeout_ms) {
    const struct timespec pause = {.tv_nsec = 1000 * 1000};
    const unsigned char word = (unsigned char)(FIFO_TIMEOUT | timeout_ms / 1000);
    if (write(watchdog->fd, &word, 1) != 1)
        return 0;
    for (int waited_ms = 0; waited_ms < FIFO_ANSWER_MS; waited_ms++) {
        if (shown_ms(watchdog) == timeout_ms)
            return timeout_ms;
        (void)nanosleep(&pause, NULL); /* a shorter one only ends the wait sooner */
    }
    return 0;
}

/* A driver that refuses a timeout keeps the one that it has. After any other error, nobody knows. */
static uint64_t set_in_device(const struct keeper_watchdog *watchdog, uint64_t timeout_ms) {
    int seconds = (int)(timeout_ms / 1000);
    if (ioctl(watchdog->fd, WDIOC_SETTIMEOUT, &seconds) != 0)
        return errno == EINVAL || errno == ENOTTY || errno == EOPNOTSUPP ? watchdog->device_ms : 0;
    return ioctl(watchdog->fd, WDIOC_GETTIMEOUT, &seconds) == 0 && seconds > 0 ? (uint64_t)seconds * 1000 : 0;
}

/* Asks the device, because a keeper that has taken it over has not judged it. */
static bool is_called(const struct keeper_watchdog *watchdog, const char *identity) {
    struct watchdog_info info;
    return ioctl(watchdog->fd, WDIOC_GETSUPPORT, &info) == 0 &&
           strncmp((const char *)info.identity, identity, sizeof info.identity) == 0;
}

/* A pretimeout would be due at once. ipmi_watchdog reports back its own variable, whatever its BMC has answered, and a
 * BMC that is slow to restore the full timeout would reset a healthy host. */
static bool is_settable_device(const struct keeper_watchdog *watchdog) {
    return watchdog->pretimeout_checked && !is_called(watchdog, KEEPER_IPMI);
}

bool keeper_timeout_is_settable(const struct keeper_watchdog *watchdog) {
    if (watchdog->fd < 0 || watchdog->timeout_ms % 1000 != 0)
        return false;
    if (watchdog->kind == KEEPER_KIND_DEVICE)
        return is_settable_device(watchdog);
    return watchdog->timeout_ms <= FIFO_LONGEST_MS && shown_ms(watchdog) != 0;
}

bool keeper_timeout_set(struct keeper_watchdog *watchdog, uint64_t timeout_ms) {
    bool is_fifo = watchdog->kind == KEEPER_KIND_FIFO;
    watchdog->device_ms = is_fifo ? set_in_fifo(watchdog, timeout_ms) : set_in_device(watchdog, timeout_ms);
    return watchdog->device_ms == timeout_ms;
}

bool keeper_timeout_counts_from(const struct keeper_watchdog *watchdog, uint64_t timeout_ms) {
    int seconds = 0;
    if (watchdog->kind == KEEPER_KIND_FIFO)
        return true; /* its reader has shown the timeout */
    if (ioctl(watchdog->fd, WDIOC_GETTIMELEFT, &seconds) == 0)
        return (uint64_t)seconds * 1000 <= timeout_ms;
    /* WatchdogTrials.java times the resets of these two on a real kernel. */
    return is_called(watchdog, KEEPER_SOFTDOG) || is_called(watchdog, "i6300ESB timer");
}
