/* The libFuzzer program for the C parsers. The first byte of an input chooses the parser, which gets the rest.
 *
 * To add a parser: write its function in a new fuzz_NAME.c, declare it here, give it a row in fuzz.c, name the sources
 * that it needs in the Makefile, and put a valid example into inputs/. */
#ifndef QF_FUZZ_H
#define QF_FUZZ_H

#include <stddef.h>
#include <stdint.h>

void fuzz_fence_request(const uint8_t *data, size_t size);
void fuzz_process_stat(const uint8_t *data, size_t size);
void fuzz_domain_xml(const uint8_t *data, size_t size);
void fuzz_hook_answer(const uint8_t *data, size_t size);
void fuzz_lane_frames(const uint8_t *data, size_t size);
void fuzz_stand_in(const uint8_t *data, size_t size);

/* Ends the run as a finding unless the condition holds. */
#define REQUIRE(condition) ((condition) ? (void)0 : fuzz_fail(#condition, __FILE__, __LINE__))
_Noreturn void fuzz_fail(const char *condition, const char *file, int line);

/* The bytes and a NUL in an allocation of exactly that size, so that ASan sees any overrun. The caller frees it. */
char *fuzz_text(const uint8_t *data, size_t size);

/* A new file in memory that holds the bytes, positioned at its start. The caller closes it. */
int fuzz_file(const uint8_t *data, size_t size);

/* Everything in such a file, as fuzz_text gives it. */
char *fuzz_content(int fd);

#endif
