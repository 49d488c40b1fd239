#include "freeze_taps.h"

#include <errno.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "freeze_text.h"

/* The lines of the descriptors' fdinfo files. One of each is "iff:\tNAME". */
static char *noted;
static size_t noted_bytes;

static void note_if_tap(pid_t pid, const char *link, FILE *notes) {
    char text[VALUE_BYTES] = "";
    if (readlink(link, text, sizeof text - 1) < 0 || strcmp(text, "/dev/net/tun") != 0)
        return;
    (void)snprintf(text, sizeof text, "/proc/%d/fdinfo/%s", pid, basename(link));
    FILE *info = fopen(text, "re");
    if (info == NULL)
        return;
    while (fgets(text, sizeof text, info) != NULL)
        (void)fputs(text, notes);
    (void)fclose(info);
}

static void note_taps_of(pid_t pid, FILE *notes) {
    char pattern[VALUE_BYTES];
    glob_t links = {0};
    (void)snprintf(pattern, sizeof pattern, "/proc/%d/fd/*", pid);
    (void)glob(pattern, GLOB_NOSORT, NULL, &links);
    for (size_t i = 0; i < links.gl_pathc; i++)
        note_if_tap(pid, links.gl_pathv[i], notes);
    globfree(&links);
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
            note_taps_of(atoi(basename(process)), notes);
    }
    globfree(&processes);
    return fclose(notes) == 0 || refuse("cannot list the VMs' taps: %s", strerror(errno));
}

bool tap_is_of_vm(const char *name) {
    char line[VALUE_BYTES];
    (void)snprintf(line, sizeof line, "\niff:\t%s\n", name);
    return text_matches(name, "vnet*") || (noted != NULL && strstr(noted, line) != NULL);
}
