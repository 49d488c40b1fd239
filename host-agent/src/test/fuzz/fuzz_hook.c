/* What qf-hook reads: libvirt's XML, and the agent's answer. */
#include <stdlib.h>

#include "fuzz.h"
#include "hook_start.c" /* for its static parser */

#define RESERVATION UINT64_C(18446744073709551615)

/* The XML with the mark, or NULL if the hook finds no place for one. */
static char *marked(const char *xml, uint64_t reservation) {
    int fd = fuzz_file(NULL, 0);
    char *text = mark_write(fd, xml, reservation) ? fuzz_content(fd) : NULL;
    (void)close(fd);
    return text;
}

void fuzz_domain_xml(const uint8_t *data, size_t size) {
    char uuid[UUID_CHARS + 1];
    int fd = fuzz_file(data, size);
    if (xml_uuid(fd, raw_now() + 60 * QF_NS_PER_S, uuid)) /* it becomes a file name and a word of a request */
        REQUIRE(strlen(uuid) == UUID_CHARS && strspn(uuid, "0123456789abcdef-") == UUID_CHARS);
    (void)close(fd);
    xml_keep_tpm_state();

    char *xml = fuzz_text(data, size);
    (void)mark_read(xml);
    char *once = marked(xml, 7);
    if (once != NULL) {
        char *twice = marked(once, RESERVATION);
        REQUIRE(mark_read(once) == 7);
        REQUIRE(twice != NULL && mark_read(twice) == RESERVATION);
        free(twice);
    }
    free(once);
    free(xml);
}

/* An independent statement of the only answers that allow a start. */
static bool is_allow(const char *answer) {
    return strncmp(answer, "allow ", 6) == 0 && answer[6] != '\0' && answer[6 + strspn(answer + 6, "0123456789")] == 0;
}

void fuzz_hook_answer(const uint8_t *data, size_t size) {
    static const struct hook_conf conf = {.run = "/proc/self/none"}; /* no barrier can be there */
    struct outcome outcome = {0};
    uint64_t spent = 0;
    uint64_t reservation = 0;
    char *answer = fuzz_text(data, size);
    bool allows = is_allow(answer);
    (void)read_answer(&conf, answer, false, &outcome);
    REQUIRE(allows || !outcome.allowed);
    REQUIRE(strnlen(outcome.text, sizeof outcome.text) < sizeof outcome.text);
    free(answer);

    answer = fuzz_text(data, size);
    if (strncmp(answer, "allow ", 6) == 0 && read_allow(answer + 6, true, &spent, &reservation))
        REQUIRE(reservation > 0 && !allows);
    free(answer);
}
