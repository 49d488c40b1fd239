#include "freeze_files.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "freeze_text.h"

bool file_is_gone(pid_t pid) {
    return errno == ENOENT || errno == ESRCH || refuse("cannot be inspected (process %d): %s", pid, strerror(errno));
}

bool files_each(pid_t pid, bool (*visit)(const struct open_file *, void *context), void *context) {
    char link[64];
    char name[PATH_MAX];
    const struct dirent *entry;
    (void)snprintf(link, sizeof link, "/proc/%d/fd", pid);
    DIR *fds = opendir(link);
    if (fds == NULL)
        return file_is_gone(pid);
    bool held = true;
    while (held && (errno = 0, entry = readdir(fds)) != NULL) {
        if (entry->d_name[0] == '.')
            continue;
        const struct open_file file = {pid, atoi(entry->d_name), link, name};
        (void)snprintf(link, sizeof link, "/proc/%d/fd/%d", pid, file.fd);
        const ssize_t length = readlinkat(dirfd(fds), entry->d_name, name, sizeof name - 1);
        name[length < 0 ? 0 : length] = '\0';
        held = length < 0 ? file_is_gone(pid) : visit(&file, context);
    }
    held = held && (errno == 0 || file_is_gone(pid));
    (void)closedir(fds);
    return held;
}

FILE *file_info(const struct open_file *file) {
    char path[64];
    (void)snprintf(path, sizeof path, "/proc/%d/fdinfo/%d", file->pid, file->fd);
    return fopen(path, "re");
}
