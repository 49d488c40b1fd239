/* qf-lane: one process per quorum storage, the only one that touches it.
 *
 * A write that is stuck in the kernel keeps its whole process alive, SIGKILL or not. So that process is this small
 * one and not the agent: the agent can die and start again at once, and the new lane of the hanging storage stays
 * shut (exit 3) until the old lane has left the kernel.
 *
 * One op at a time: an op is never overtaken by the next. */
#include <errno.h>
#include <getopt.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "descriptors.h"
#include "exits.h"
#include "lane_file.h"
#include "lane_frames.h"
#include "lane_lock.h"
#include "lane_look.h"
#include "lane_probe.h"
#include "lane_rados.h"
#include "lane_rbd.h"
#include "words.h"

static const char usage[] =
    "usage: qf-lane --storage ID --path FILE_OR_DEVICE [--mount DIR] [--keep-open MS] --lock FILE | --probe | --look"
    "; for Ceph, instead of --path: --ceph-conf FILE --user NAME [--keyring FILE] --pool NAME --object NAME"
    " --timeout SECONDS [--writer NAME]...; or only --look-all, --heads BYTES, --look-rbd, --rbd-address,"
    " --rbd-right, --rbd-evict"
    " or --ceph-command";

struct lane_options {
    const char *storage;
    const char *lock;
    bool probe;
    bool look;
    struct lane_target target;
    struct lane_rados rados;
};

static bool parse_keep_open(const char *millis, struct lane_target *target) {
    size_t digits = strspn(millis, "0123456789");
    if (digits == 0 || digits > 6 || millis[digits] != '\0')
        return false;
    target->keep_open = true;
    target->slow_open_ns = strtol(millis, NULL, 10) * INT64_C(1000000);
    return true;
}

static bool parse(int argc, char **argv, struct lane_options *options) {
    static const struct option known[] = {
        {"storage", required_argument, NULL, 's'}, {"path", required_argument, NULL, 'p'},
        {"mount", required_argument, NULL, 'm'},   {"lock", required_argument, NULL, 'l'},
        {"probe", no_argument, NULL, 'r'},         {"look", no_argument, NULL, 'k'},
        {"keep-open", required_argument, NULL, 'o'},
        {"ceph-conf", required_argument, NULL, 'C'},
        {"user", required_argument, NULL, 'U'},
        {"keyring", required_argument, NULL, 'K'},
        {"pool", required_argument, NULL, 'P'},
        {"object", required_argument, NULL, 'O'},
        {"timeout", required_argument, NULL, 'T'},
        {"writer", required_argument, NULL, 'W'},
        {NULL, 0, NULL, 0},
    };
    int option;
    opterr = 0; /* one clear line of our own instead */
    while ((option = getopt_long(argc, argv, "", known, NULL)) != -1) {
        switch (option) {
        case 's': options->storage = optarg; break;
        case 'p': options->target.path = optarg; break;
        case 'm': options->target.mount = optarg; break;
        case 'l': options->lock = optarg; break;
        case 'r': options->probe = true; break;
        case 'k': options->look = true; break;
        case 'C': options->rados.conf = optarg; break;
        case 'U': options->rados.user = optarg; break;
        case 'K': options->rados.keyring = optarg; break;
        case 'P': options->rados.pool = optarg; break;
        case 'O': options->rados.object = optarg; break;
        case 'T': options->rados.timeout = optarg; break;
        case 'W':
            if (options->rados.writer_count == LANE_MAX_WRITERS)
                return false;
            options->rados.writers[options->rados.writer_count++] = optarg;
            break;
        case 'o':
            if (!parse_keep_open(optarg, &options->target))
                return false;
            break;
        default: return false;
        }
    }
    return optind == argc;
}

/* NULL, or what is wrong. */
static const char *judge(const struct lane_options *options) {
    if (options->storage == NULL || !word_is_id(options->storage))
        return "--storage needs an id of letters, digits, '.', '_' and '-'";
    const struct lane_rados *rados = &options->rados;
    if (rados->pool != NULL && (rados->conf == NULL || rados->user == NULL || rados->object == NULL ||
                                rados->timeout == NULL || options->probe || options->look))
        return "--pool needs --ceph-conf, --user, --object, --timeout and --lock";
    if (rados->pool == NULL && (options->target.path == NULL || !word_is_absolute_path(options->target.path)))
        return "--path needs an absolute path";
    if (options->target.mount != NULL && !word_is_absolute_path(options->target.mount))
        return "--mount needs an absolute path";
    if (options->target.mount != NULL && options->target.mount[strspn(options->target.mount, "/")] == '\0')
        return "--mount / proves nothing: the root is always mounted";
    if (!options->probe && !options->look && (options->lock == NULL || !word_is_absolute_path(options->lock)))
        return "--lock needs an absolute path";
    return NULL;
}

static int serve(const char *lane, const struct lane_options *options) {
    static struct lane_request request;
    static struct lane_outcome outcome;
    const char *why = "";
    for (;;) {
        /* A frame that was cut short counts as the end: the agent died while it wrote, and what did arrive of its
         * op must not be written. */
        enum lane_frame frame = lane_read_request(STDIN_FILENO, &request, &why);
        if (frame == LANE_FRAME_END)
            return EXIT_OK;
        if (frame == LANE_FRAME_BAD) {
            say(lane, "bad request: %s", why);
            return EXIT_BAD_INPUT;
        }
        if (options->rados.pool != NULL)
            lane_rados_run(&options->rados, &request, STDOUT_FILENO, &outcome);
        else
            lane_file_run(&options->target, &request, STDOUT_FILENO, &outcome);
        if (!lane_write_response(STDOUT_FILENO, &request, &outcome))
            return EXIT_OK;
    }
}

static int take_lock_and_serve(const struct lane_options *options) {
    char lane[80] = "lane ";
    long owner = 0;
    strncat(lane, options->storage, sizeof lane - sizeof "lane ");
    switch (lane_lock_take(options->lock, &owner)) {
    case LANE_LOCK_TAKEN: _exit(serve(lane, options)); /* no exit handlers: threads of librados still run */
    case LANE_LOCK_HELD:
        if (owner > 0)
            say(lane, "the previous qf-lane process (pid %ld) still holds the storage", owner);
        else
            say(lane, "the previous qf-lane process (pid unknown) still holds the storage");
        return EXIT_LANE_HELD;
    default: say(lane, "the lock %s cannot be taken: %s", options->lock, strerror(errno)); return EXIT_UNAVAILABLE;
    }
}

int main(int argc, char **argv) {
    struct lane_options options;
    memset(&options, 0, sizeof options);
    if (!descriptors_clean()) {
        say("qf-lane", "/dev/null cannot be opened: %s", strerror(errno));
        return EXIT_UNAVAILABLE;
    }
    if (argc == 2 && strcmp(argv[1], "--look-all") == 0)
        return lane_look_all();
    if (argc == 3 && strcmp(argv[1], "--heads") == 0)
        return lane_look_heads(argv[2]);
    if (argc == 2 && strcmp(argv[1], "--look-rbd") == 0)
        return lane_rbd_look();
    if (argc == 2 && strcmp(argv[1], "--rbd-address") == 0)
        return lane_rbd_address();
    if (argc == 2 && strcmp(argv[1], "--ceph-command") == 0)
        return lane_rbd_command();
    if (argc == 2 && strcmp(argv[1], "--rbd-right") == 0)
        return lane_rbd_right();
    if (argc == 2 && strcmp(argv[1], "--rbd-evict") == 0)
        return lane_rbd_evict();
    if (!parse(argc, argv, &options)) {
        say("qf-lane", "%s", usage);
        return EXIT_BAD_INPUT;
    }
    const char *wrong = judge(&options);
    if (wrong != NULL) {
        say("qf-lane", "%s", wrong);
        return EXIT_BAD_INPUT;
    }
    /* A dead reader is an answer of write(2), not a death on the way. And the lane must not keep whatever file
     * system it was started in from being unmounted. */
    if (signal(SIGPIPE, SIG_IGN) == SIG_ERR || chdir("/") != 0) {
        say("qf-lane", "cannot start: %s", strerror(errno));
        return EXIT_UNAVAILABLE;
    }
    if (options.look)
        return lane_look(options.target.path);
    return options.probe ? lane_probe(options.storage, &options.target) : take_lock_and_serve(&options);
}
