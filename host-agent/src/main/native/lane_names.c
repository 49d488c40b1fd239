#include "lane_names.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

/* The client drops a directory's names when it learns that the directory has changed. Directories above the mount
 * belong to other file systems, which must not delay this one. */
static int refresh_directories(const char *path, const char *mount) {
    char directory[PATH_MAX];
    struct statx st;
    size_t from = mount != NULL && strncmp(path, mount, strlen(mount)) == 0 ? strlen(mount) - 1 : 1;
    for (const char *slash = strchr(path + from, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        (void)snprintf(directory, sizeof directory, "%.*s", (int)(slash - path), path);
        if (statx(AT_FDCWD, directory, AT_STATX_FORCE_SYNC, STATX_CTIME, &st) != 0)
            return errno;
    }
    return 0;
}

int lane_names_refresh(const struct lane_target *target) {
    char real[PATH_MAX];
    int error = refresh_directories(target->path, target->mount);
    if (error != 0)
        return error;
    if (realpath(target->path, real) == NULL)
        return errno;
    return strcmp(real, target->path) == 0 ? 0 : refresh_directories(real, target->mount);
}

/* With directory delegations, Linux 7.2 hid a new file until its directory was listed. */
void lane_names_search(const struct lane_target *target) {
    char path[PATH_MAX];
    (void)lane_names_refresh(target); /* the caller's next open reports the error */
    (void)snprintf(path, sizeof path, "%s", target->path);
    DIR *directory = opendir(dirname(path));
    if (directory == NULL)
        return;
    while (readdir(directory) != NULL)
        continue;
    (void)closedir(directory); /* only read from */
}
