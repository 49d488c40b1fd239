#include "helper_late.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "descriptors.h"
#include "exits.h"
#include "helper_disks.h"
#include "helper_flush.h"
#include "helper_note.h"
#include "helper_reader.h"
#include "pidfd.h"
#include "rawclock.h"

#define HOLD_NS (1 * QF_NS_PER_S) /* for all readers together, on a host in trouble */
#define NAME_CHARS 96

/* The notes that this process counts on. Never closed: a lock ends with the first descriptor that is. */
static struct watched {
    int note;
    int pidfd;
} watched[LISTING_MAX];
static unsigned watched_count;

static int open_notes(const char *run, bool make) {
    int dir = open(run, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (dir < 0)
        return -1;
    if (make)
        (void)mkdirat(dir, "late", 0700); /* is there already, or cannot be opened next */
    int notes = openat(dir, "late", O_RDONLY | O_DIRECTORY | O_CLOEXEC | O_NOFOLLOW);
    int error = errno;
    (void)close(dir); /* only opened through */
    errno = error;
    return notes;
}

/* "UUID.PID.START": one process of this boot. */
static void name_of(const struct identity *vm, char name[NAME_CHARS]) {
    (void)snprintf(name, NAME_CHARS, "%s.%ld.%" PRIu64, vm->uuid, (long)vm->pid, vm->start);
}

/* The VM of a note, and the pid that it had. */
static bool parse_name(const char *name, char vm[UUID_CHARS + 1], pid_t *pid) {
    char number[24];
    uint64_t value = 0;
    if (!word_uuid(name, vm) || name[UUID_CHARS] != '.')
        return false;
    const char *at = name + UUID_CHARS + 1;
    size_t length = strcspn(at, ".");
    if (length >= sizeof number)
        return false;
    memcpy(number, at, length);
    number[length] = '\0';
    if (!word_number(number, &value) || value > INT32_MAX)
        return false;
    *pid = (pid_t)value;
    return true;
}

/* The VM's note, which stays until this process has ended. -1: it cannot be had. */
static int claim(int notes, const char *name) {
    const int64_t deadline_ns = raw_now() + HOLD_NS;
    struct stat st;
    do {
        int note = openat(notes, name, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
        if (note < 0)
            return -1;
        /* Race closed here: an earlier reader found its VM spared and takes the note away. */
        if (note_lock(note, NOTE_BLOW, F_RDLCK) && futimens(note, NULL) == 0 && fstat(note, &st) == 0 &&
            st.st_nlink > 0)
            return note;
        (void)close(note); /* nothing was written */
        nap(1 * QF_NS_PER_MS);
    } while (raw_now() < deadline_ns);
    return -1;
}

/* False: no note, or nobody who takes it away. */
static bool begin(int notes, const struct target *vm, struct disks *disks) {
    char name[NAME_CHARS];
    name_of(&vm->identity, name);
    const struct note note = {.dir = notes, .name = name, .fd = claim(notes, name)};
    if (note.fd < 0)
        return false;
    watched[watched_count++] = (struct watched){.note = note.fd, .pidfd = vm->pidfd};
    if (note_is_locked(note.fd, NOTE_READER))
        return true; /* of an earlier helper, or of another one that is here now */
    pid_t reader = fork();
    if (reader == 0)
        reader_run(&note, vm, disks);
    if (reader < 0)
        (void)reader_withdraw(&note, vm); /* else somebody counts on it */
    return reader > 0;
}

/* Its disks can be had from a process only while it lives, so the blow waits for the readers; not for ever, since a VM
 * that nobody can prove gone is better than one that goes on. */
static void await_readers(unsigned first) {
    const int64_t deadline_ns = raw_now() + HOLD_NS;
    for (unsigned i = first; i < watched_count; i++)
        while (!note_is_locked(watched[i].note, NOTE_READY) && !pidfd_ended(watched[i].pidfd) &&
               raw_now() < deadline_ns)
            nap(1 * QF_NS_PER_MS);
}

bool late_watch(const char *run, const struct targets *targets, unsigned first) {
    static struct disks disks;
    const unsigned known = watched_count;
    int notes = -1;
    bool all = true;
    for (unsigned i = first; i < targets->count && all; i++) {
        const struct target *vm = &targets->items[i];
        bool told = disks_read(vm->identity.pid, RISK_LATE | RISK_CACHED, &disks);
        if ((told && disks.count == 0) || pidfd_ended(vm->pidfd))
            continue;
        if (notes < 0)
            notes = open_notes(run, true);
        all = told && notes >= 0 && begin(notes, vm, &disks);
    }
    if (notes >= 0)
        (void)close(notes); /* only opened through */
    if (all)
        await_readers(known);
    return all;
}

bool late_follow(const char *run, const char *process) {
    char name[NAME_CHARS];
    struct identity vm = {0};
    if (!parse_name(process, vm.uuid, &vm.pid) || !word_number(strrchr(process, '.') + 1, &vm.start)) {
        errno = EINVAL;
        return false;
    }
    name_of(&vm, name);
    strcat(name, FOLLOWER_SUFFIX);
    int notes = open_notes(run, true);
    if (notes < 0)
        return false;
    pid_t follower = fork();
    if (follower == 0 && descriptors_detach())
        flush_follow(notes, name, vm.pid, vm.start);
    if (follower == 0)
        _exit(EXIT_UNAVAILABLE);
    (void)close(notes); /* only opened through */
    return follower > 0;
}

/* The next note of a VM that was asked for. NULL: there is none, or (errno) it cannot be told. */
static const char *next_note(DIR *notes, const struct fence_request *request, char vm[UUID_CHARS + 1], pid_t *pid) {
    const struct dirent *entry;
    while ((errno = 0, entry = readdir(notes)) != NULL)
        if (parse_name(entry->d_name, vm, pid) && identity_wanted(request, vm))
            return entry->d_name;
    return NULL;
}

/* NULL: there are none (errno 0), or it cannot be told. */
static DIR *list_notes(const char *run) {
    int dir = open_notes(run, false);
    DIR *notes = dir < 0 ? NULL : fdopendir(dir);
    if (notes == NULL && dir >= 0)
        (void)close(dir); /* only opened */
    else if (notes == NULL && errno == ENOENT)
        errno = 0;
    return notes;
}

bool late_left(const char *run, const struct fence_request *request) {
    char vm[UUID_CHARS + 1];
    pid_t pid = 0;
    DIR *notes = list_notes(run);
    if (notes == NULL)
        return errno != 0;
    bool left = next_note(notes, request, vm, &pid) != NULL || errno != 0;
    (void)closedir(notes); /* only read from */
    return left;
}

bool late_is_noted(const char *run, const struct identity *vm) {
    char name[NAME_CHARS];
    int notes = open_notes(run, false);
    if (notes < 0)
        return false;
    name_of(vm, name);
    bool noted = faccessat(notes, name, F_OK, 0) == 0;
    (void)close(notes); /* only opened through */
    return noted;
}

/* Closes the note, and so lets go of it: no blow comes any more. */
static void describe(int notes, const char *name, char *detail, size_t room) {
    char word[64] = "";
    int note = openat(notes, name, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
    if (note >= 0) {
        ssize_t length = read_whole(note, word, sizeof word - 1);
        word[length < 0 ? 0 : length] = '\0';
        (void)close(note); /* only read from */
    }
    if (strncmp(word, "errno=", 6) == 0)
        (void)snprintf(detail, room, "gone, but its last writes cannot be tracked (errno %ld)",
                       strtol(word + 6, NULL, 10));
    else
        (void)snprintf(detail, room, "gone, but its last writes may be on their way");
}

void late_judge(const char *run, const struct fence_request *request, struct fence_report *report) {
    char vm[UUID_CHARS + 1];
    char detail[96];
    const char *name = NULL;
    pid_t pid = 0;
    DIR *notes = list_notes(run);
    if (notes == NULL && errno == 0)
        return;
    while (notes != NULL && (name = next_note(notes, request, vm, &pid)) != NULL) {
        struct vm_finding *finding = report_vm(report, vm);
        if (finding == NULL) {
            errno = ENOMEM;
            break;
        }
        describe(dirfd(notes), name, detail, sizeof detail);
        if (finding->verdict != VERDICT_ALIVE)
            report_judge(finding, VERDICT_ALIVE, pid, detail);
        if (report->verdict != VERDICT_ALIVE)
            report_end(report, VERDICT_ALIVE, "late-writes");
    }
    if (errno != 0 && report->verdict == VERDICT_DEAD)
        report_end(report, VERDICT_AMBIGUOUS, "late-unknown");
    if (notes != NULL)
        (void)closedir(notes); /* only read from */
}
