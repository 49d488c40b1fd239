#include "stand_in_vms.h"

#include <dirent.h>
#include <errno.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "descriptors.h"
#include "helper_proc.h"
#include "words.h"

#define ARGUMENTS_BYTES 65536

/* It may not look at another user's program, so any process with the argument -uuid counts, and any in doubt. */
static bool may_be_vm(pid_t pid) {
    char arguments[ARGUMENTS_BYTES];
    size_t size = 0;
    pid_t thread = 0;
    char state = 0;
    enum proc_read found = proc_living_thread(pid, &thread, &state);
    if (found == PROC_OK)
        found = proc_arguments(pid, thread, arguments, sizeof arguments, &size);
    if (found != PROC_OK)
        return found != PROC_GONE;
    for (size_t at = 0; at < size; at += strlen(arguments + at) + 1)
        if (strcmp(arguments + at, "-uuid") == 0 || strcmp(arguments + at, "--uuid") == 0)
            return true;
    return size == sizeof arguments - 1;
}

static bool finds_none(void) {
    DIR *all = proc_usable() == NULL ? opendir("/proc") : NULL;
    if (all == NULL)
        return false;
    const struct dirent *entry;
    uint64_t pid = 0;
    do {
        errno = 0;
        entry = readdir(all);
    } while (entry != NULL && !(word_number(entry->d_name, &pid) && may_be_vm((pid_t)pid)));
    bool none = entry == NULL && errno == 0;
    return closedir(all) == 0 && none;
}

void vms_search(struct vm_search *search, int64_t now_ns) {
    if (search->child > 0)
        return;
    search->begun_ns = now_ns;
    search->child = fork();
    if (search->child != 0)
        return;
    /* A child that hangs must not hold the port. */
    bool clean = descriptors_clean();
    (void)sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){0});
    (void)setpriority(PRIO_PROCESS, 0, 0);
    _exit(clean && finds_none() ? EXIT_SUCCESS : EXIT_FAILURE);
}

int64_t vms_empty_ns(struct vm_search *search) {
    int status = 0;
    pid_t ended = search->child > 0 ? waitpid(search->child, &status, WNOHANG) : 0;
    if (ended != 0) {
        search->child = 0;
        search->empty_ns = ended > 0 && WIFEXITED(status) && WEXITSTATUS(status) == EXIT_SUCCESS ? search->begun_ns : 0;
    }
    return search->empty_ns;
}
