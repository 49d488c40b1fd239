/* What qf-hook has to know: which VM, whether a process of it is left, and what the agent says. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "descriptors.h"
#include "helper_list.h"
#include "hook.h"
#include "rawclock.h"

static int left_ms(int64_t deadline_ns) {
    int64_t left = deadline_ns - raw_now();
    return left <= 0 ? 0 : (int)(left / QF_NS_PER_MS) + 1;
}

/* Ready for reading or writing (or ended) by the deadline. */
static bool ready(int fd, short what, int64_t deadline_ns) {
    struct pollfd p = {.fd = fd, .events = what};
    int n;
    do {
        n = poll(&p, 1, left_ms(deadline_ns));
    } while (n < 0 && errno == EINTR);
    return n == 1;
}

/* A definition of a large VM has some 100 KiB. The UUID stands at the beginning, right after the name. */
static char xml[1024 * 1024];
static bool xml_whole;

bool xml_uuid(int fd, int64_t deadline_ns, char uuid[UUID_CHARS + 1]) {
    static const char tag[] = "<uuid>";
    size_t size = 0;
    char rest[4096];
    ssize_t n = 1;
    xml_whole = true;
    while (n > 0) {
        bool room = size < sizeof xml - 1;
        if (!ready(fd, POLLIN, deadline_ns))
            return false;
        n = room ? read(fd, xml + size, sizeof xml - 1 - size) : read(fd, rest, sizeof rest);
        if (n < 0 && errno == EINTR)
            n = 1;
        else if (n > 0 && room)
            size += (size_t)n;
        else if (n > 0)
            xml_whole = false;
    }
    xml[size] = '\0';
    const char *at = n == 0 ? strstr(xml, tag) : NULL;
    if (at == NULL || strlen(at) < sizeof tag - 1 + UUID_CHARS + 1)
        return false;
    at += sizeof tag - 1;
    return word_uuid(at, uuid) && at[UUID_CHARS] == '<';
}

const char *xml_text(void) {
    return xml;
}

bool xml_marked(int fd, uint64_t ticket) {
    return xml_whole && mark_write(fd, xml, ticket);
}

void xml_keep_tpm_state(void) {
    static const char backend[] = "<backend type='emulator'";
    static const char keep[] = " persistent_state='yes'";
    char *at = strstr(xml, backend);
    if (at == NULL || strstr(at, " persistent_state=") != NULL || strlen(xml) + sizeof keep > sizeof xml)
        return;
    at += sizeof backend - 1;
    memmove(at + sizeof keep - 1, at, strlen(at) + 1);
    memcpy(at, keep, sizeof keep - 1);
}

int64_t remains_of(const char *uuid, int64_t until_ns) {
    static struct fence_request request;
    static struct listing listing;
    const struct timespec pause = {.tv_sec = 0, .tv_nsec = 50 * QF_NS_PER_MS};
    request.count = 1;
    (void)snprintf(request.vms[0], sizeof request.vms[0], "%s", uuid);
    for (;;) {
        int64_t found = listing_read(&request, false, &listing) ? 0 : -1;
        for (unsigned i = 0; i < listing.count; i++)
            if (listing.found[i].likeness == LIKE_VM || listing.found[i].likeness == LIKE_UNNAMED)
                found = listing.found[i].pid;
        /* One that is ending is soon gone; one of another VM that begins soon has its arguments. */
        if (found == 0 || raw_now() >= until_ns || nanosleep(&pause, NULL) != 0)
            return found;
    }
}

static int connected(const struct hook_conf *conf, int64_t deadline_ns, const char **why) {
    struct sockaddr_un to = {.sun_family = AF_UNIX};
    (void)snprintf(to.sun_path, sizeof to.sun_path, "%s", conf->socket);
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0) {
        *why = "cannot create a socket";
        return -1;
    }
    const struct timespec pause = {.tv_sec = 0, .tv_nsec = 20 * QF_NS_PER_MS};
    while (connect(fd, (const struct sockaddr *)&to, sizeof to) != 0) {
        /* EAGAIN: an agent that is paused, with others waiting before us. */
        if (errno != EAGAIN || raw_now() >= deadline_ns || nanosleep(&pause, NULL) != 0) {
            *why = errno == EAGAIN   ? "the agent does not answer"
                   : errno == EACCES ? "the hook cannot reach the agent's socket: " DENIED
                                     : "the agent is not running";
            (void)close(fd); /* never connected */
            return -1;
        }
    }
    return fd;
}

static int asked(const struct hook_conf *conf, const char *line, int64_t deadline_ns, const char **why) {
    int fd = connected(conf, deadline_ns, why);
    if (fd < 0)
        return -1;
    *why = "the agent does not answer";
    /* The line is far smaller than a socket's buffer: it goes out whole or not at all. */
    if (send(fd, line, strlen(line), MSG_NOSIGNAL) == (ssize_t)strlen(line))
        return fd;
    (void)close(fd); /* nothing was asked */
    return -1;
}

/* Byte by byte, because another line may follow. */
static bool read_line(int fd, int64_t deadline_ns, char *line, unsigned room) {
    size_t used = 0;
    while (used < room - 1 && ready(fd, POLLIN, deadline_ns)) {
        ssize_t n = recv(fd, line + used, 1, 0);
        if (n == 0 || (n < 0 && errno != EINTR && errno != EAGAIN))
            break;
        if (n == 1 && line[used] == '\n') {
            line[used] = '\0';
            return true;
        }
        if (n == 1)
            used++;
    }
    line[used] = '\0';
    return false;
}

/* Sends the text with its terminating zero. */
static bool send_text(int fd, const char *text, int64_t deadline_ns) {
    for (const char *end = text + strlen(text) + 1; text < end;) {
        if (!ready(fd, POLLOUT, deadline_ns))
            return false;
        ssize_t n = send(fd, text, (size_t)(end - text), MSG_NOSIGNAL);
        if (n < 0 && errno != EINTR && errno != EAGAIN)
            return false;
        text += n > 0 ? n : 0;
    }
    return true;
}

/* A file's path without symbolic links, a block device's MAJOR:MINOR, or nothing. The agent would need a child process
 * for this, because a hung mount must not hold one of its threads. */
static const char *resolved(const char *path) {
    static char real[PATH_MAX];
    struct stat st;
    if (realpath(path, real) == NULL || stat(real, &st) != 0 || !(S_ISREG(st.st_mode) || S_ISBLK(st.st_mode)))
        return "";
    if (S_ISBLK(st.st_mode))
        (void)snprintf(real, sizeof real, "%u:%u", major(st.st_rdev), minor(st.st_rdev));
    return real;
}

/* What the agent wants before its answer; NULL if this line is the answer. */
static const char *wanted_by(const char *line) {
    return strcmp(line, "send") == 0 ? xml : strncmp(line, "resolve ", 8) == 0 ? resolved(line + 8) : NULL;
}

bool agent_ask(const struct hook_conf *conf, const char *line, int64_t deadline_ns, char *answer, unsigned room,
               const char **why) {
    int fd = asked(conf, line, deadline_ns, why);
    if (fd < 0)
        return false;
    bool answered = read_line(fd, deadline_ns, answer, room);
    for (const char *text; answered && (text = wanted_by(answer)) != NULL;)
        answered = send_text(fd, text, deadline_ns) && read_line(fd, deadline_ns, answer, room);
    (void)close(fd); /* the answer is in, or is not waited for */
    return answered;
}

bool agent_await(const struct hook_conf *conf, const char *line, int64_t since_ns, volatile unsigned *wait_ms,
                 char *answer, unsigned room, const char **why) {
    int fd = asked(conf, line, since_ns + (int64_t)*wait_ms * QF_NS_PER_MS, why);
    if (fd < 0)
        return false;
    bool answered;
    uint64_t wanted = 0;
    while ((answered = read_line(fd, since_ns + (int64_t)*wait_ms * QF_NS_PER_MS, answer, room)) &&
           strncmp(answer, "wait ", 5) == 0 && word_number(answer + 5, &wanted)) {
        if (wanted > *wait_ms)
            *wait_ms = wanted < HOOK_LONGEST_MS ? (unsigned)wanted : HOOK_LONGEST_MS;
    }
    (void)close(fd); /* the answer is in, or is not waited for */
    return answered;
}
