/* Test library for LD_PRELOAD: a kernel before Linux 5.8, whose statx tells nothing of mounts.
 *
 * LACKS="NAME ..."    the kernel itself fails these calls with ENOSYS, for this process and its descendants */
#include <dlfcn.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>

static void lack(const char *name, unsigned number) {
    const char *names = getenv("LACKS");
    struct sock_filter steps[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, number, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENOSYS),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    struct sock_fprog filter = {.len = sizeof steps / sizeof steps[0], .filter = steps};
    if (names != NULL && strstr(names, name) != NULL &&
        (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 || prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) != 0))
        abort();
}

__attribute__((constructor)) static void begin(void) {
    lack("statx", SYS_statx);
    lack("pidfd_send_signal", SYS_pidfd_send_signal);
    lack("pidfd_open", SYS_pidfd_open);
    lack("pidfd_getfd", SYS_pidfd_getfd);
    lack("close_range", SYS_close_range);
}

int statx(int dir, const char *path, int flags, unsigned mask, struct statx *st) {
    int (*real)(int, const char *, int, unsigned, struct statx *) = dlsym(RTLD_NEXT, "statx");
    int result = real(dir, path, flags, mask, st);
    st->stx_mask &= ~STATX_MNT_ID;
    st->stx_mnt_id = 0;
    st->stx_attributes &= ~STATX_ATTR_MOUNT_ROOT;
    st->stx_attributes_mask &= ~STATX_ATTR_MOUNT_ROOT;
    return result;
}
