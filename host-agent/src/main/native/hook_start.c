#include "hook_start.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "descriptors.h"

void refuse(struct outcome *outcome, const char *text) {
    (void)snprintf(outcome->text, sizeof outcome->text, "%s", text);
    outcome->allowed = false;
}

/* "TOKEN", and for a migration "TOKEN reservation NUMBER". */
static bool read_allow(char *words, bool incoming, uint64_t *spent, uint64_t *reservation) {
    static const char tail[] = " reservation ";
    char *at = strstr(words, tail);
    if (incoming != (at != NULL))
        return false;
    if (at == NULL)
        return word_number(words, spent);
    *at = '\0';
    return word_number(words, spent) && word_number(at + sizeof tail - 1, reservation) && *reservation > 0;
}

/* "allow ..." or "refuse CODE TEXT". Gives the reservation of an incoming migration. */
static uint64_t read_answer(const struct hook_conf *conf, char *answer, bool incoming, struct outcome *outcome) {
    uint64_t spent = 0;
    uint64_t reservation = 0;
    if (strncmp(answer, "allow ", 6) == 0 && read_allow(answer + 6, incoming, &spent, &reservation)) {
        errno = 0;
        outcome->allowed = !barrier_stands(conf, spent); /* the last thing before the exec (rule 10) */
        if (!outcome->allowed)
            refuse(outcome, errno == EACCES ? "fenced: the hook cannot read the barrier of SSH fencing: " DENIED
                                            : "fenced: another host is fencing this one over SSH");
    } else if (strncmp(answer, "refuse ", 7) == 0) {
        refuse(outcome, answer + 7);
    } else {
        refuse(outcome, "no-answer: the hook does not understand the agent's answer");
    }
    return reservation;
}

int64_t deadline_of(const struct outcome *outcome) {
    return outcome->since_ns + (int64_t)outcome->wait_ms * QF_NS_PER_MS - AFTER_NS;
}

static void refuse_unanswered(struct outcome *outcome, const char *why) {
    char text[200];
    if (raw_now() >= deadline_of(outcome))
        (void)snprintf(text, sizeof text, "no-answer: %s, within %u ms", why, outcome->wait_ms);
    else
        (void)snprintf(text, sizeof text, "no-answer: %s", why);
    refuse(outcome, text);
}

static uint64_t ask(const struct hook_conf *conf, const char *question, bool incoming, struct outcome *outcome) {
    char line[200];
    char answer[ANSWER_CHARS];
    const char *why = "";
    int64_t since_ns = outcome->since_ns - AFTER_NS;
    (void)snprintf(line, sizeof line, "%s patient\n", question);
    if (agent_await(conf, line, since_ns, &outcome->wait_ms, answer, sizeof answer, &why))
        return read_answer(conf, answer, incoming, outcome);
    refuse_unanswered(outcome, why);
    return 0;
}

/* Whether no other VM uses this one's disks. */
static bool disks_are_free(const struct hook_conf *conf, bool incoming, struct outcome *outcome) {
    char line[160];
    char answer[ANSWER_CHARS];
    const char *why = "";
    if (strstr(xml_text(), "<disk ") == NULL)
        return true;
    (void)snprintf(line, sizeof line, "disks v1 vm=%s incoming=%d\n", outcome->uuid, incoming ? 1 : 0);
    if (!agent_ask(conf, line, deadline_of(outcome), answer, sizeof answer, &why))
        refuse_unanswered(outcome, why);
    else if (strcmp(answer, "free") == 0)
        return true;
    else
        (void)read_answer(conf, answer, false, outcome);
    outcome->allowed = false;
    return false;
}

static bool has(const char *from, const char *to, const char *text) {
    return memmem(from, (size_t)(to - from), text, strlen(text)) != NULL;
}

/* A block device keeps its pages while anything has it open, such as the map of a partition, and another host may have
 * written it since. Shared file systems notice that themselves, and so does qemu after a migration. */
static void drop_stale_pages(void) {
    char path[PATH_MAX];
    struct stat st;
    for (const char *at = xml_text(), *end; (at = strstr(at, "<disk ")) && (end = strstr(at, "</disk>")); at = end) {
        if (has(at, end, " cache='none'") || has(at, end, " cache='directsync'"))
            continue;
        while ((at = memmem(at + 1, (size_t)(end - at), "='/dev/", strlen("='/dev/"))) != NULL) {
            (void)snprintf(path, sizeof path, "%.*s", (int)strcspn(at + 2, "'"), at + 2);
            int fd = stat(path, &st) == 0 && S_ISBLK(st.st_mode) ? open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC) : -1;
            if (fd < 0)
                continue; /* then nobody has it open, or qemu will fail too */
            (void)posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED); /* cannot fail on a block device */
            (void)close(fd);
        }
    }
}

void begin_start(const struct hook_conf *conf, struct outcome *outcome) {
    char line[160];
    /* Libvirt reads our output to its end, and looking at processes may hang in the kernel. */
    if (!descriptors_detach()) {
        refuse(outcome, "no-answer: /dev/null cannot be opened");
        return;
    }
    outcome->let = glass_stands(conf, outcome->uuid, outcome->glass, sizeof outcome->glass);
    bool incoming = ticket_use(conf, mark_read(xml_text()));
    int64_t remains = remains_of(outcome->uuid, outcome->since_ns + (deadline_of(outcome) - outcome->since_ns) / 3);
    remains = remains < 0 ? 1 : remains;
    if (!disks_are_free(conf, incoming, outcome))
        return;
    if (!incoming)
        drop_stale_pages();
    (void)snprintf(line, sizeof line, "start v1 vm=%s incoming=%d remains=%" PRId64 " asked=%" PRId64, outcome->uuid,
                   incoming ? 1 : 0, remains, outcome->since_ns);
    uint64_t reservation = ask(conf, line, incoming, outcome);
    if (!incoming || !outcome->allowed)
        return;
    outcome->since_ns = raw_now(); /* each of the two changes of the record has the whole deadline */
    (void)snprintf(line, sizeof line, "arrival v1 vm=%s reservation=%" PRIu64 " remains=%" PRId64 " asked=%" PRId64,
                   outcome->uuid, reservation, remains, outcome->since_ns);
    (void)ask(conf, line, false, outcome);
}

/* The migration may only copy the definition, so the agent is not asked and nothing is reserved yet. */
void begin_migration(const struct hook_conf *conf, const char *domain, struct outcome *outcome) {
    char text[200];
    uint64_t ticket = 0;
    outcome->let = glass_stands(conf, outcome->uuid, outcome->glass, sizeof outcome->glass);
    /* TPM state that is here already may be the source's, and libvirt would delete it after a refused start. */
    (void)snprintf(text, sizeof text, "%s/var/lib/libvirt/swtpm/%s", conf->libvirt_root, outcome->uuid);
    if (strstr(xml_text(), "<tpm") != NULL && access(text, F_OK) == 0)
        xml_keep_tpm_state();
    const char *failed = ticket_issue(conf, domain, &ticket);
    if (failed != NULL) {
        (void)snprintf(text, sizeof text, "no-mark: the hook cannot %s: %s", failed,
                       errno == EACCES ? DENIED : strerror(errno));
        refuse(outcome, text);
    } else if (!xml_marked(STDOUT_FILENO, ticket)) {
        refuse(outcome, "no-mark: the hook cannot add its marker to the VM's definition (1 MiB at most)");
    } else {
        outcome->allowed = true;
    }
}
