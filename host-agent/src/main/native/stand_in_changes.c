#include "stand_in_changes.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "descriptors.h"
#include "rawclock.h"
#include "stand_in_wire.h"
#include "words.h"

#define WATCH_LIST "watched-vms"
#define KEPT "changed-vms"
#define LOOK_TICKS 2
#define HUNG_TICKS 100
#define LOG_TAIL_BYTES 512
#define NO_WORD "-"

enum finding { SAME, DIFFERENT, MISSING };

static bool begins(const char *text, const char *start) { return strncmp(text, start, strlen(start)) == 0; }

static enum finding of_error(void) { return errno == ENOENT ? MISSING : DIFFERENT; }

static enum finding compare_time(const char *path, uint64_t modified_ns) {
    struct stat file;
    if (stat(path, &file) != 0)
        return of_error();
    return (uint64_t)(file.st_mtim.tv_sec * QF_NS_PER_S + file.st_mtim.tv_nsec) == modified_ns ? SAME : DIFFERENT;
}

/* As WatchedFiles.java. libvirt also rewrites the file for a balloon, a job or its own restart, so only the lines about
 * devices and their sources count. Its restart drops the alias of a USB controller with the model "none". */
static enum finding compare_status(const char *path, uint64_t digest) {
    FILE *file = fopen(path, "re");
    if (file == NULL)
        return of_error();
    uint64_t found = UINT64_C(0xcbf29ce484222325);
    bool in_domain = false;
    char *line = NULL;
    for (size_t room = 0; getline(&line, &room, file) > 0;) {
        const char *at = line + strspn(line, " ");
        in_domain |= begins(at, "<domain ");
        bool counts = begins(at, "<source ") || begins(at, "<mirror ") || begins(at, "<alias ");
        if (in_domain && counts && !begins(at, "<alias name='usb'"))
            for (; *at != '\0' && *at != '\n'; at++)
                found = (found ^ (uint8_t)*at) * UINT64_C(0x100000001b3);
    }
    free(line);
    return fclose(file) == 0 && found == digest ? SAME : DIFFERENT;
}

/* qemu has no name for a sender that has exited, or that SELinux hides from it. That is another process only if a
 * daemon of libvirt with another id has run since before the log's last line. */
static bool is_no_daemon(int sender, const char *log) {
    static const char *const daemons[] = {"/run/libvirtd.pid", "/run/virtqemud.pid"};
    struct stat logged;
    struct stat begun;
    bool has_other = false;
    for (size_t i = 0; i < sizeof daemons / sizeof *daemons; i++) {
        FILE *file = fopen(daemons[i], "re");
        int daemon = 0;
        if (file == NULL)
            continue;
        bool runs = fscanf(file, "%d", &daemon) == 1 && daemon > 0 && kill(daemon, 0) == 0;
        (void)fclose(file);
        if (daemon == sender)
            return false;
        has_other |= runs && stat(daemons[i], &begun) == 0 && stat(log, &logged) == 0 &&
                     begun.st_mtim.tv_sec < logged.st_mtim.tv_sec;
    }
    return has_other;
}

/* As DomainEnds.java. libvirt gives the reason "shutdown" for a qemu that another process has terminated too. */
static bool was_terminated(const char *tail, const char *log) {
    const char *line = strstr(tail, "terminating on signal ");
    int number = 0;
    int sender = 0;
    char name[256] = "<";
    if (line == NULL)
        return false;
    int fields = sscanf(line, "terminating on signal %d from pid %d (%255[^\n]", &number, &sender, name);
    if (fields < 2 || number != SIGTERM)
        return true;
    if (name[0] == '<')
        return is_no_daemon(sender, log);
    return strstr(name, "libvirtd)") == NULL && strstr(name, "virtqemud)") == NULL;
}

/* A VM that has crashed, or that fencing has killed, shall restart. One that its owner has ended shall not. */
static bool was_stopped(const char *log) {
    char tail[LOG_TAIL_BYTES + 1] = "";
    FILE *file = fopen(log, "re");
    if (file == NULL)
        return false;
    (void)fseek(file, -LOG_TAIL_BYTES, SEEK_END);
    tail[fread(tail, 1, LOG_TAIL_BYTES, file)] = '\0';
    (void)fclose(file);
    const char *reason = "";
    for (const char *at = tail; (at = strstr(at, "shutting down, reason=")) != NULL; at++)
        reason = strchr(at, '=') + 1;
    return begins(reason, "destroyed") || begins(reason, "saved") ||
           (begins(reason, "shutdown") && !was_terminated(tail, log));
}

/* A line of the list: the kind of a file, what the agent saw of it, and its path. The log follows the status. */
static bool has_changed(const char *line, bool *has_ended) {
    const char *value = strchr(line, ' ');
    char *path = NULL;
    uint64_t seen = value == NULL ? 0 : strtoull(value, &path, 10);
    if (path == NULL || *path++ != ' ')
        return true;
    if (begins(line, "LOG "))
        return *has_ended && was_stopped(path);
    enum finding found = begins(line, "STATUS ") ? compare_status(path, seen) : compare_time(path, seen);
    if (begins(line, "STATUS "))
        *has_ended = found == MISSING;
    /* libvirt deletes the other files when a VM ends. */
    return found == DIFFERENT || (found == MISSING && begins(line, "DEFINITION "));
}

static void add(struct report *report, const char *word) {
    struct span bytes = {(const uint8_t *)word, strlen(word)};
    if (bytes.length > 0 && strcmp(word, NO_WORD) != 0 && report->length + 1 + bytes.length <= sizeof report->words)
        report->length = (size_t)(put_bytes(report->words + report->length, bytes) - report->words);
}

static void read_list(FILE *list, bool looks, struct report *report) {
    char if_same[WORD_BYTES_MAX + 1] = "";
    char if_changed[WORD_BYTES_MAX + 1] = "";
    bool changed = false;
    bool has_ended = false;
    char *line = NULL;
    rewind(list);
    for (size_t room = 0; getline(&line, &room, list) > 0;) {
        line[strcspn(line, "\n")] = '\0';
        if (begins(line, "VM ")) {
            add(report, changed ? if_changed : if_same);
            changed = sscanf(line, "VM %63s %63s", if_same, if_changed) != 2 || !looks;
            has_ended = false;
        } else {
            changed = changed || has_changed(line, &has_ended);
        }
    }
    add(report, changed ? if_changed : if_same);
    free(line);
}

static _Noreturn void look(const char *run, struct report *shared) {
    /* A child that hangs must not hold the port. */
    if (!descriptors_clean() || chdir(run) != 0)
        _exit(EXIT_FAILURE);
    (void)sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){0});
    FILE *list = fopen(WATCH_LIST, "re");
    if (list != NULL) {
        read_list(list, false, &shared[0]);
        read_list(list, true, &shared[1]);
    }
    _exit(EXIT_SUCCESS);
}

static bool take(struct change_watch *watch, const struct report *found) {
    size_t length = found->length;
    bool is_news = length != watch->latest.length || memcmp(found->words, watch->latest.words, length) != 0;
    watch->latest.length = length;
    memcpy(watch->latest.words, found->words, length);
    return is_news;
}

static void begin_look(struct change_watch *watch, const char *run) {
    if (watch->shared == NULL) {
        void *both = mmap(NULL, 2 * sizeof(struct report), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
        if (both == MAP_FAILED)
            return;
        watch->shared = both;
    }
    watch->shared[0].length = watch->shared[1].length = 0;
    watch->ticks = 0;
    watch->child = fork();
    if (watch->child == 0)
        look(run, watch->shared);
}

bool changes_tick(struct change_watch *watch, const char *run) {
    bool is_news = false;
    int status = 0;
    watch->ticks += watch->ticks <= HUNG_TICKS;
    if (watch->child > 0 && waitpid(watch->child, &status, WNOHANG) != 0) {
        watch->child = 0;
        is_news = WIFEXITED(status) && take(watch, &watch->shared[1]);
    } else if (watch->child > 0 && watch->ticks == HUNG_TICKS) {
        is_news = take(watch, &watch->shared[0]);
    }
    if (watch->child <= 0 && watch->ticks >= LOOK_TICKS)
        begin_look(watch, run);
    return is_news;
}

void changes_rest(struct change_watch *watch) {
    if (watch->child > 0 && waitpid(watch->child, NULL, WNOHANG) != 0)
        watch->child = 0;
}

void changes_keep(int run, struct span peer, struct span words) {
    (void)mkdirat(run, KEPT, 0700);
    for (struct reader from = {words, false}; from.rest.length > 0 && !from.bad;) {
        struct span word = take_bytes(&from, 1, WORD_BYTES_MAX);
        char name[sizeof KEPT + NAME_MAX_BYTES + WORD_BYTES_MAX + 2];
        (void)snprintf(name, sizeof name, KEPT "/%.*s+%.*s", (int)peer.length, (const char *)peer.at, (int)word.length,
                       (const char *)word.at);
        bool is_name = !from.bad && word_is_id(strchr(name, '+') + 1);
        int file = is_name ? openat(run, name, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600) : -1;
        if (file >= 0)
            (void)close(file);
    }
}
