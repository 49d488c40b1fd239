#include "lane_mount.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#ifndef STATX_MNT_ID
#define STATX_MNT_ID 0x00001000U /* Linux 5.8 */
#endif
#ifndef STATX_ATTR_MOUNT_ROOT
#define STATX_ATTR_MOUNT_ROOT 0x00002000 /* Linux 5.8 */
#endif

/* struct statx of an older libc lacks stx_mnt_id; the kernel's layout has it as this 64-bit word. */
#define STATX_MNT_ID_OFFSET 144

static bool id_from_proc(int fd, uint64_t *id) {
    char text[128];
    bool found = false;
    (void)snprintf(text, sizeof text, "/proc/self/fdinfo/%d", fd);
    FILE *info = fopen(text, "re");
    if (info == NULL)
        return false;
    while (!found && fgets(text, sizeof text, info) != NULL)
        found = sscanf(text, "mnt_id: %" SCNu64, id) == 1;
    (void)fclose(info); /* only read from */
    errno = EOPNOTSUPP;
    return found;
}

/* A field of mountinfo ends at a space, and writes a space, tab, newline or backslash as \ooo. */
static bool field_is(const char *field, const char *path) {
    for (; *field != ' ' && *field != '\0'; path++) {
        unsigned letter = (unsigned char)*field++;
        if (letter == '\\' && strspn(field, "01234567") >= 3 && sscanf(field, "%3o", &letter) == 1)
            field += 3;
        if (*path == '\0' || (unsigned char)*path != letter)
            return false;
    }
    return *path == '\0';
}

/* Of a mount's directories only its root has the path of the mount point. A detached mount is not listed. */
static bool root_from_proc(int fd, uint64_t id, bool *root) {
    char link[32];
    char path[PATH_MAX + 1];
    char *line = NULL;
    size_t room = 0;
    (void)snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    ssize_t length = readlink(link, path, sizeof path - 1);
    FILE *mounts = length < 0 ? NULL : fopen("/proc/self/mountinfo", "re");
    if (mounts == NULL)
        return false;
    path[length] = '\0';
    *root = false;
    while (!*root && getline(&line, &room, mounts) > 0) {
        uint64_t listed = 0;
        int point = 0;
        *root = sscanf(line, "%" SCNu64 " %*s %*s %*s %n", &listed, &point) == 1 && listed == id && point > 0 &&
                field_is(line + point, path);
    }
    free(line);
    (void)fclose(mounts); /* only read from */
    return true;
}

bool mount_of(int fd, uint64_t *id, bool *root) {
    struct statx st;
    memset(&st, 0, sizeof st);
    if (statx(fd, "", AT_EMPTY_PATH | AT_STATX_DONT_SYNC, STATX_MNT_ID, &st) != 0)
        return false;
    if ((st.stx_mask & STATX_MNT_ID) == 0 || (st.stx_attributes_mask & STATX_ATTR_MOUNT_ROOT) == 0)
        return id_from_proc(fd, id) && (root == NULL || root_from_proc(fd, *id, root));
    memcpy(id, (const char *)&st + STATX_MNT_ID_OFFSET, sizeof *id);
    if (root != NULL)
        *root = (st.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
    return true;
}
