#include "keeper_spare.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "keeper_realtime.h"
#include "rawclock.h"

#define NAME_SIZE 16

/* Under another name, so that whoever looks for the keeper finds one process. */
static void outlive_keeper(int line) {
    char name[NAME_SIZE] = "qf-keeper";
    char nothing;
    (void)prctl(PR_GET_NAME, name); /* the names are for people */
    (void)prctl(PR_SET_NAME, "qf-keeper-spare");
    while (read(line, &nothing, 1) < 0 && errno == EINTR)
        continue;
    (void)close(line); /* only read from */
    (void)prctl(PR_SET_NAME, name);
}

bool keeper_spare_keep(struct keeper_spare *spare) {
    int ends[2];
    /* Also collects the dismissed ones. */
    for (pid_t ended; (ended = waitpid(-1, NULL, WNOHANG)) > 0;) {
        if (ended == spare->pid) {
            (void)close(spare->line); /* nobody reads it */
            spare->pid = 0;
        }
    }
    if (spare->pid != 0 || raw_now() < spare->next_ns)
        return false;
    spare->next_ns = raw_now() + QF_NS_PER_S;
    /* If our starter ignores its children's ends, we would never see this one's. */
    if (signal(SIGCHLD, SIG_DFL) == SIG_ERR || pipe2(ends, O_CLOEXEC) != 0)
        return false;
    pid_t child = fork();
    /* A child inherits no memory lock, and both would wait for a copy of each page at their first write to it. */
    (void)keeper_lock_memory(); /* where it is needed, it has worked at the start */
    (void)close(ends[child == 0 ? 1 : 0]);
    if (child == 0) {
        outlive_keeper(ends[0]);
        return true;
    }
    if (child < 0) {
        (void)close(ends[1]); /* nobody reads it */
        return false;
    }
    spare->pid = child;
    spare->line = ends[1];
    return false;
}

void keeper_spare_dismiss(struct keeper_spare *spare) {
    if (spare->pid != 0) {
        /* The signal first: it would take the closed line for our death. Its pid is ours until we collect it. */
        (void)kill(spare->pid, SIGKILL);
        (void)close(spare->line);
        spare->pid = 0;
    }
    (void)waitpid(-1, NULL, WNOHANG); /* one that was dismissed earlier */
}
