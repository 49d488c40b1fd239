/* The files that a process has open. */
#ifndef QF_FREEZE_FILES_H
#define QF_FREEZE_FILES_H

#include <stdbool.h>
#include <stdio.h>
#include <sys/types.h>

struct open_file {
    pid_t pid;
    int fd;
    const char *link; /* in /proc */
    const char *name; /* what the link says */
};

/*
 * After a failed call: a process that ended, or a file that it closed, is no obstacle. Refuses on any other error, with
 * a reason that the caller puts after the name of the VM.
 */
bool file_is_gone(pid_t pid);

/* Visits each file, until one refuses. */
bool files_each(pid_t pid, bool (*visit)(const struct open_file *, void *context), void *context);

/* The descriptor's fdinfo, which the caller closes. NULL with errno if it cannot be opened. */
FILE *file_info(const struct open_file *file);

#endif
