/* qf-hook: libvirt's hook for qemu. Before a VM's process is begun it asks this host's agent whether it may be.
 *
 * libvirt waits for it with the domain locked, so it ends by its deadline whatever hangs. Only the agent can move
 * that, for slow storage and up to a bound. Where the host enforces, no answer is a no. It refuses starts only:
 * whatever is running it leaves alone. */
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "descriptors.h"
#include "exits.h"
#include "hook.h"
#include "hook_start.h"
#include "pidfd.h"
#include "rawclock.h"

#define NAME "quorumfence"
#define REFUSED 1
#define CONF_PATH "/var/lib/quorumfence/hook"
#define CONF_S 3 /* for reading that */

static const char usage[] = "usage: qf-hook [--conf FILE] DOMAIN OPERATION SUB-OPERATION EXTRA < XML (by libvirt)\n"
                            "       qf-hook [--conf FILE] --let UUID --for SECONDS --why TEXT\n"
                            "       qf-hook [--conf FILE] --show";

static void log_it(int level, const char *what, const char *domain, const struct outcome *outcome) {
    openlog("qf-hook", LOG_PID, LOG_DAEMON);
    syslog(level, "%s VM %.64s %s: %s", what, domain, outcome->uuid, outcome->text);
    closelog();
}

/* What root has let pass leaves its trace before it passes. Of a migration the start of its process uses it up. */
static void let_pass(const struct hook_conf *conf, const char *domain, bool incoming, struct outcome *outcome) {
    char text[ANSWER_CHARS + 300];
    char answer[64];
    const char *why = "";
    if (incoming) {
        log_it(LOG_ALERT, "break-glass: admits the migration of", domain, outcome);
        outcome->spent = true;
        return;
    }
    outcome->spent = glass_spend(conf, outcome->uuid);
    if (!outcome->spent) {
        log_it(LOG_WARNING, "break-glass has expired: refuses", domain, outcome);
        return;
    }
    log_it(LOG_ALERT, "break-glass: starts", domain, outcome);
    (void)snprintf(text, sizeof text, "break-glass (%s) past the refusal %s", outcome->glass, outcome->text);
    glass_used(conf, outcome->uuid, text);
    (void)agent_ask(conf, "glass v1\n", raw_now() + AFTER_NS / 2, answer, sizeof answer, &why);
}

static void work(const struct hook_conf *conf, const char *domain, const char *operation, struct outcome *outcome) {
    bool warn = conf->mode == MODE_WARN;
    bool incoming = strcmp(operation, "migrate") == 0;
    if (xml_uuid(STDIN_FILENO, deadline_of(outcome), outcome->uuid)) {
        if (incoming)
            begin_migration(conf, domain, outcome);
        else
            begin_start(conf, outcome);
    } else {
        outcome->uuid[0] = '\0';
        refuse(outcome, "no-uuid: libvirt's XML did not name a UUID");
    }
    if (!outcome->allowed && outcome->let && !warn)
        let_pass(conf, domain, incoming, outcome);
    else if (!outcome->allowed)
        log_it(LOG_WARNING, warn ? "hook.mode is warn: would refuse" : "refuses", domain, outcome);
    outcome->told = true;
}

/* Libvirt is done with a VM: the agent may give its claim back. Nobody is refused anything for it. */
static void release(const struct hook_conf *conf, struct outcome *outcome) {
    char line[160];
    char answer[64];
    const char *why = "";
    int64_t deadline_ns = deadline_of(outcome);
    outcome->allowed = true;
    if (xml_uuid(STDIN_FILENO, deadline_ns, outcome->uuid)) {
        int64_t said_ns = raw_now();
        (void)ticket_discard(conf, mark_read(xml_text()));
        (void)snprintf(line, sizeof line, "released v1 vm=%s said=%" PRId64 "\n", outcome->uuid, said_ns);
        released_note(conf, outcome->uuid, said_ns); /* an agent that hears it may end before it has acted on it */
        (void)agent_ask(conf, line, deadline_ns, answer, sizeof answer, &why);
    }
    outcome->told = true;
}

static bool is(const char *word, const char *other) { return strcmp(word, other) == 0; }

/* The worker may move the deadline meanwhile. */
static bool ends_in_time(int worker_fd, const struct outcome *outcome) {
    int64_t waited_ns = 0;
    while (waited_ns < deadline_of(outcome)) {
        waited_ns = deadline_of(outcome);
        int64_t left = waited_ns + AFTER_NS - raw_now();
        if (left > 0 && pidfd_await(worker_fd, (int)(left / QF_NS_PER_MS)))
            return true;
    }
    return false;
}

static void supervise(const struct hook_conf *conf, char **words, bool asks, struct outcome *outcome) {
    pid_t self = getpid();
    pid_t worker = fork();
    if (worker == 0) {
        if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != self)
            _exit(EXIT_UNAVAILABLE);
        if (asks)
            work(conf, words[0], words[1], outcome);
        else
            release(conf, outcome);
        _exit(EXIT_OK);
    }
    int fd = worker > 0 ? pidfd_of(worker) : -1;
    if (fd < 0 || !ends_in_time(fd, outcome)) {
        if (worker > 0)
            (void)kill(worker, SIGKILL); /* our child, not reaped */
        return;
    }
    (void)waitpid(worker, NULL, 0);
}

static bool is_incoming(char **words) { return is(words[1], "migrate") && is(words[2], "begin"); }

/* What may be refused. Any other refusal hurts what runs: libvirt stops a VM whose `reconnect` fails. */
static bool is_start(char **words) { return is_incoming(words) || (is(words[1], "start") && is(words[2], "begin")); }

/* An offline migration that breaks off stores nothing, but leaves a valid ticket in libvirt's memory. If a start has
 * used that, this refusal makes libvirt end the new qemu while its guest is still in the firmware. */
static int confirm_arrival(const struct hook_conf *conf, const char *domain) {
    if (!ticket_discard(conf, mark_read(xml_text())) || conf->mode != MODE_ENFORCE || libvirt_receives(conf, domain))
        return EXIT_OK;
    say(NAME, "VM %.64s does not start here: permit-exists: another host owns it, and this start is no migration",
        domain);
    return REFUSED;
}

static bool has_started_with_mark(char **words) {
    char uuid[UUID_CHARS + 1];
    return is(words[1], "started") && xml_uuid(STDIN_FILENO, raw_now() + CONF_S * QF_NS_PER_S, uuid) &&
           mark_read(xml_text()) != 0;
}

static int hook(const char *path, char **words) {
    bool incoming = is_incoming(words);
    bool asks = is_start(words);
    bool ends = is(words[1], "release") && is(words[2], "end");
    int64_t begun_ns = raw_now();
    struct hook_conf conf;
    memset(&conf, 0, sizeof conf);
    bool started = has_started_with_mark(words);
    if (!asks && !ends && !started)
        return EXIT_OK;
    (void)alarm(CONF_S); /* a disk that hangs ends the hook by a signal, and that refuses too */
    enum conf_read read = conf_read(path, &conf);
    bool denied = read == CONF_WRONG && errno == EACCES;
    (void)alarm(0);
    if (read == CONF_NONE || (read == CONF_OK && conf.mode == MODE_OFF) || (read == CONF_WRONG && !asks))
        return EXIT_OK;
    if (started)
        return confirm_arrival(&conf, words[0]);
    if (read == CONF_WRONG) {
        say(NAME, "VM %.64s does not start here: %s cannot be used; %s", words[0], path,
            denied ? DENIED : "start the agent, which rewrites it");
        return REFUSED;
    }
    struct outcome *outcome =
        mmap(NULL, sizeof *outcome, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    bool forgiving = conf.mode == MODE_WARN || ends;
    if (outcome == MAP_FAILED)
        return forgiving ? EXIT_OK : REFUSED;
    refuse(outcome, "no-answer: the deadline has passed");
    outcome->wait_ms = conf.deadline_ms;
    outcome->since_ns = begun_ns;
    supervise(&conf, words, asks, outcome);
    if (forgiving || (outcome->told && outcome->allowed))
        return EXIT_OK;
    if (outcome->let && (outcome->spent || (!outcome->told && !incoming && glass_spend(&conf, outcome->uuid)))) {
        if (!outcome->told) /* the worker hung before it could say so */
            glass_used(&conf, outcome->uuid, outcome->glass);
        return EXIT_OK;
    }
    say(NAME, "VM %.64s does not start here: %s. Nothing was changed; see docs/reference/refusals.md", words[0],
        outcome->text);
    return REFUSED;
}

static int let(const char *path, int argc, char **argv) {
    struct hook_conf conf;
    uint64_t seconds = 0;
    char uuid[UUID_CHARS + 1];
    bool right = argc == 6 && is(argv[0], "--let") && is(argv[2], "--for") && is(argv[4], "--why") &&
                 strlen(argv[1]) == UUID_CHARS && word_uuid(argv[1], uuid) && word_number(argv[3], &seconds);
    if (!right) {
        say("qf-hook", "%s", usage);
        return EXIT_BAD_INPUT;
    }
    if (conf_read(path, &conf) != CONF_OK) {
        say("qf-hook", "%s is missing or unusable: no hook is in force", path);
        return EXIT_UNAVAILABLE;
    }
    const char *wrong = glass_break(&conf, uuid, seconds, argv[5]);
    if (wrong != NULL) {
        say("qf-hook", "%s", wrong);
        return EXIT_BAD_INPUT;
    }
    openlog("qf-hook", LOG_PID, LOG_DAEMON);
    syslog(LOG_ALERT, "break-glass: for %" PRIu64 " s VM %s may start past a refusal: %s", seconds, uuid, argv[5]);
    closelog();
    (void)printf("VM %s may start on this host for %" PRIu64 " s, even if the agent refuses. Make sure that it runs"
                 " nowhere else: nothing checks that now.\n",
                 uuid, seconds);
    return EXIT_OK;
}

static int show(const char *path) {
    static const char *const modes[] = {"off", "warn", "enforce"};
    struct hook_conf conf;
    char answer[512];
    const char *why = "";
    enum conf_read read = conf_read(path, &conf);
    if (read != CONF_OK) {
        (void)printf("mode %s\n", read == CONF_NONE ? "off (no agent has turned the hook on)" : "unusable: refuses");
        return read == CONF_NONE ? EXIT_OK : EXIT_UNAVAILABLE;
    }
    bool answers = agent_ask(&conf, "show v1\n", raw_now() + (int64_t)conf.deadline_ms * QF_NS_PER_MS, answer,
                             sizeof answer, &why);
    (void)printf("mode %s\ndeadline %u ms\nagent %s\n", modes[conf.mode], conf.deadline_ms, answers ? answer : why);
    return answers ? EXIT_OK : EXIT_UNAVAILABLE;
}

int main(int argc, char **argv) {
    const char *path = CONF_PATH;
    int at = 1;
    if (argc > 2 && is(argv[1], "--conf") && word_is_absolute_path(argv[2])) {
        path = argv[2];
        at = 3;
    }
    if (!descriptors_clean() || signal(SIGPIPE, SIG_IGN) == SIG_ERR || chdir("/") != 0) {
        say(NAME, "the hook cannot start: %s", strerror(errno));
        return argc - at == 4 && !is_start(argv + at) ? EXIT_OK : REFUSED;
    }
    /* A VM may have this name, too. */
    bool by_libvirt = argc - at == 4 && !is(argv[at + 2], "--for");
    if (argc - at >= 1 && is(argv[at], "--let") && !by_libvirt)
        return let(path, argc - at, argv + at);
    if (argc - at == 1 && is(argv[at], "--show"))
        return show(path);
    if (argc - at == 4)
        return hook(path, argv + at);
    say(NAME, "%s", usage);
    return EXIT_BAD_INPUT;
}
