#include "freeze_storage.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "freeze_files.h"
#include "freeze_mounts.h"
#include "freeze_text.h"

#define HARMLESS_DEVICES                                                                                               \
    "/dev/null /dev/zero /dev/*random /dev/hwrng /dev/kvm /dev/sev /dev/sgx* /dev/userfaultfd /dev/udmabuf "           \
    "/dev/net/tun /dev/tap[0-9]* /dev/vhost-net /dev/vhost-vsock /dev/ptmx /dev/pts/* /dev/tty* /dev/tpm* "            \
    "/dev/dri/* /dev/snd/* /dev/input/* /dev/bus/usb/*"

/* In libvirt's status file of a VM, which also has the devices that were plugged in later. */
static const struct {
    const char *text;
    const char *name;
} delegated[] = {
    {"<disk type='vhostuser'", "a vhost-user disk"},
    {"<driver type='virtiofs'", "virtiofs"},
    {"<host transport='unix'", "a disk behind a local socket"},
};

static bool read_info(const struct open_file *file, unsigned *flags, unsigned *mount) {
    FILE *info = file_info(file);
    if (info == NULL)
        return false;
    errno = EIO;
    bool read = fscanf(info, "pos: %*s flags: %o mnt_id: %u", flags, mount) == 2;
    int error = errno;
    (void)fclose(info);
    errno = error;
    return read;
}

static bool check_file(const struct open_file *file, void *unused) {
    const char *name = file->name;
    unsigned flags = 0;
    unsigned mount = 0;
    struct statx node;
    (void)unused;
    if (name[0] != '/' || text_matches(name, "/memfd:* /dmabuf:*"))
        return true;
    if (!read_info(file, &flags, &mount))
        return file_is_gone(file->pid);
    if ((flags & O_ACCMODE) != O_RDWR)
        return true; /* a base image or a log */
    /* Only the cached type is asked for, so a hung server is not. FUSE may refuse even that. */
    if (statx(AT_FDCWD, file->link, AT_STATX_DONT_SYNC, STATX_TYPE, &node) != 0) {
        if (errno == ENOENT || text_matches(name, "/dev/*"))
            return file_is_gone(file->pid);
        node.stx_mode = S_IFREG;
    }
    if (S_ISCHR(node.stx_mode))
        return text_matches(name, HARMLESS_DEVICES) ||
               refuse("uses the device %s, which the packet filter cannot hold back", name);
    enum route route = S_ISBLK(node.stx_mode) ? device_route(makedev(node.stx_rdev_major, node.stx_rdev_minor))
                                              : mount_route(file->pid, mount);
    return route != ROUTE_BYPASS ||
           refuse("writes to %.400s on %s, which the packet filter cannot hold back", name, refusal());
}

static bool check_namespace(pid_t pid) {
    char path[64];
    struct stat own;
    struct stat its;
    (void)snprintf(path, sizeof path, "/proc/%d/ns/net", pid);
    if (stat("/proc/self/ns/net", &own) != 0 || stat(path, &its) != 0)
        return file_is_gone(pid);
    return own.st_ino == its.st_ino || refuse("runs in another network namespace than the agent");
}

static bool check_vm(const struct identity *vm) {
    return (check_namespace(vm->pid) && files_each(vm->pid, check_file, NULL)) ||
           refuse("VM %s %s", vm->uuid, refusal());
}

static bool check_status_file(const char *path, const struct fence_request *request) {
    char uuid[UUID_CHARS + 1] = "";
    char *line = NULL;
    size_t room = 0;
    FILE *file = fopen(path, "re");
    if (file == NULL)
        return errno == ENOENT || refuse("cannot read %s: %s", path, strerror(errno));
    bool held = true;
    while (held && getline(&line, &room, file) > 0) {
        if (uuid[0] == '\0')
            (void)sscanf(line, " <uuid>%36s", uuid);
        for (size_t i = 0; i < sizeof delegated / sizeof *delegated; i++)
            if (strstr(line, delegated[i].text) != NULL && identity_wanted(request, uuid))
                held = refuse("VM %s uses %s, so another program writes for it", uuid, delegated[i].name);
    }
    free(line);
    (void)fclose(file);
    return held;
}

bool storage_check(const struct listing *listing, const struct fence_request *request) {
    bool held = mounts_check();
    for (unsigned i = 0; held && i < listing->count; i++) {
        const struct identity *vm = &listing->found[i];
        if (vm->likeness == LIKE_VM && identity_wanted(request, vm->uuid))
            held = check_vm(vm);
    }
    glob_t files = {0};
    (void)glob("/run/libvirt/qemu/*.xml", 0, NULL, &files);
    for (size_t i = 0; held && i < files.gl_pathc; i++)
        held = check_status_file(files.gl_pathv[i], request);
    globfree(&files);
    return held;
}
