/* What qf-fence-helper reads: a sibling's request line, and the status of a process, whose name anybody can choose. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "fuzz.h"
#include "helper_line.h"
#include "helper_proc.c" /* for its static parser */
#include "rawclock.h"

/* The answer prints ids into JSON without escaping. */
static void require_id(const char *id) {
    REQUIRE(strlen(id) == UUID_CHARS && strspn(id, "0123456789abcdef-") == UUID_CHARS);
}

static void parse_request(const char *line, bool self) {
    static struct fence_request request;
    request.token = 0;
    request.count = 0;
    request.kept = 0;
    char *copy = fuzz_text((const uint8_t *)line, strlen(line));
    if (line_parse(copy, self, &request) == NULL) {
        require_id(request.boot);
        REQUIRE(request.counter > 0 && (self || request.token > 0));
        REQUIRE(request.all ? request.count == 0 : request.count > 0 && request.kept == 0);
        REQUIRE(request.count <= HELPER_MAX_VMS && request.kept <= HELPER_MAX_KEPT);
        for (unsigned i = 0; i < request.count; i++)
            require_id(request.vms[i]);
        for (unsigned i = 0; i < request.kept; i++)
            require_id(request.keep[i]);
    }
    free(copy);
}

void fuzz_fence_request(const uint8_t *data, size_t size) {
    char *line = NULL;
    int fd = fuzz_file(data, size);
    if (line_read(fd, raw_now() + 60 * QF_NS_PER_S, &line) == NULL) {
        REQUIRE(strlen(line) < size && data[strlen(line)] == '\n');
        parse_request(line, false);
        parse_request(line, true);
    }
    (void)close(fd);
}

void fuzz_process_stat(const uint8_t *data, size_t size) {
    struct proc_stat stat = {0};
    char *text = fuzz_text(data, size);
    if (parse_stat(text, &stat))
        REQUIRE(strnlen(stat.comm, sizeof stat.comm) < sizeof stat.comm && stat.state != '\0');
    free(text);
}
