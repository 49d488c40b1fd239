#include "fuzz.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "descriptors.h"

struct parser {
    uint8_t first; /* stored inputs begin with it, so it never changes */
    const char *name;
    void (*run)(const uint8_t *data, size_t size);
    unsigned long inputs;
};

static struct parser parsers[] = {
    {'f', "fence-request", fuzz_fence_request, 0},
    {'p', "process-stat", fuzz_process_stat, 0},
    {'x', "domain-xml", fuzz_domain_xml, 0},
    {'a', "hook-answer", fuzz_hook_answer, 0},
    {'l', "lane-frames", fuzz_lane_frames, 0},
    {'s', "stand-in", fuzz_stand_in, 0},
};

#define PARSERS (sizeof parsers / sizeof *parsers)

static const char *only; /* QF_FUZZ_PARSER; empty for all */

int LLVMFuzzerInitialize(int *argc, char ***argv);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void print_counts(void) {
    for (size_t i = 0; i < PARSERS; i++)
        (void)fprintf(stderr, "parser %s: %lu inputs\n", parsers[i].name, parsers[i].inputs);
}

int LLVMFuzzerInitialize(int *argc, char ***argv) {
    if (*argc == 2 && strcmp((*argv)[1], "--parsers") == 0) {
        for (size_t i = 0; i < PARSERS; i++)
            (void)puts(parsers[i].name);
        exit(0);
    }
    only = getenv("QF_FUZZ_PARSER");
    only = only == NULL ? "" : only;
    return atexit(print_counts);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    for (size_t i = 0; size > 0 && i < PARSERS; i++) {
        if (parsers[i].first == data[0] && (only[0] == '\0' || strcmp(only, parsers[i].name) == 0)) {
            parsers[i].inputs++;
            parsers[i].run(data + 1, size - 1);
        }
    }
    return 0;
}

void fuzz_fail(const char *condition, const char *file, int line) {
    (void)fprintf(stderr, "%s:%d: does not hold: %s\n", file, line, condition);
    abort();
}

char *fuzz_text(const uint8_t *data, size_t size) {
    char *text = malloc(size + 1);
    REQUIRE(text != NULL);
    if (size > 0)
        memcpy(text, data, size);
    text[size] = '\0';
    return text;
}

int fuzz_file(const uint8_t *data, size_t size) {
    int fd = memfd_create("input", 0);
    REQUIRE(fd >= 0 && write_whole(fd, data, size) && lseek(fd, 0, SEEK_SET) == 0);
    return fd;
}

char *fuzz_content(int fd) {
    off_t size = lseek(fd, 0, SEEK_END);
    REQUIRE(size >= 0);
    char *text = malloc((size_t)size + 1);
    REQUIRE(text != NULL && pread(fd, text, (size_t)size, 0) == size);
    text[size] = '\0';
    return text;
}
