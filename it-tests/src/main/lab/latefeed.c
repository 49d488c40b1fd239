/* Preloaded into a keeper: once the file named by LATE_FEED exists, it stops between its check and its feed, until
 * SIGCONT. It does so once, and removes the file. */
#include <dlfcn.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

ssize_t write(int fd, const void *buffer, size_t size) {
    ssize_t (*real)(int, const void *, size_t) = (ssize_t(*)(int, const void *, size_t))dlsym(RTLD_NEXT, "write");
    const char *file = getenv("LATE_FEED");
    if (size == 1 && *(const char *)buffer == '.' && file != NULL && unlink(file) == 0)
        (void)raise(SIGSTOP);
    return real(fd, buffer, size);
}
