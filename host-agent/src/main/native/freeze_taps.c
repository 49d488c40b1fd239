#include "freeze_taps.h"

#include <errno.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "freeze_files.h"
#include "freeze_text.h"

/* The lines of the descriptors' fdinfo files. One of each is "iff:\tNAME". */
static char *noted;
static size_t noted_bytes;

static bool note_if_tap(const struct open_file *file, void *notes) {
    char line[VALUE_BYTES];
    FILE *info = strcmp(file->name, "/dev/net/tun") == 0 ? file_info(file) : NULL;
    if (info == NULL)
        return true;
    while (fgets(line, sizeof line, info) != NULL)
        (void)fputs(line, notes);
    (void)fclose(info);
    return true;
}

bool taps_look(void) {
    char program[VALUE_BYTES];
    glob_t processes = {0};
    free(noted);
    noted = NULL;
    FILE *notes = open_memstream(&noted, &noted_bytes);
    if (notes == NULL)
        return refuse("cannot list the VMs' taps: %s", strerror(errno));
    (void)glob("/proc/[0-9]*", GLOB_NOSORT, NULL, &processes);
    for (size_t i = 0; i < processes.gl_pathc; i++) {
        const char *process = processes.gl_pathv[i];
        if (text_read(process, "comm", program) && text_matches(program, "qemu* kvm libvirtd virtqemud"))
            (void)files_each(atoi(basename(process)), note_if_tap, notes); /* a tap that is missed refuses later */
    }
    globfree(&processes);
    return fclose(notes) == 0 || refuse("cannot list the VMs' taps: %s", strerror(errno));
}

bool tap_is_of_vm(const char *name) {
    char line[VALUE_BYTES];
    (void)snprintf(line, sizeof line, "\niff:\t%s\n", name);
    return text_matches(name, "vnet*") || (noted != NULL && strstr(noted, line) != NULL);
}
