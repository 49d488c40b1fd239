#include "stand_in_promises.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "descriptors.h"
#include "hmac.h"

#define LIST_BYTES_MAX 32768
#define LINE_BYTES_MAX 192
#define END "end sha256="
#define END_BYTES (sizeof END - 1 + 2 * HMAC_BYTES + 1)

static char list[LIST_BYTES_MAX + LINE_BYTES_MAX + END_BYTES];

/* The last line, which vouches for the first `length` bytes of the list. */
static void put_end(char *to, size_t length) {
    uint8_t digest[HMAC_BYTES];
    sha256((const uint8_t *)list, length, digest);
    memcpy(to, END, sizeof END - 1);
    to += sizeof END - 1;
    for (size_t i = 0; i < HMAC_BYTES; i++) {
        *to++ = "0123456789abcdef"[digest[i] >> 4];
        *to++ = "0123456789abcdef"[digest[i] & 0xf];
    }
    *to = '\n';
}

/* In place: if an agent without the lock has replaced the file meanwhile, its list stays. A write that breaks off
 * leaves a wrong checksum, and the next agent then takes every open claim for promised. */
static bool add_line(int file, const char *line, size_t line_bytes) {
    ssize_t size = read_whole(file, list, LIST_BYTES_MAX);
    if (size < (ssize_t)END_BYTES || size == LIST_BYTES_MAX)
        return false;
    size_t length = (size_t)size - END_BYTES;
    char end[END_BYTES];
    put_end(end, length);
    if (memcmp(end, list + length, END_BYTES) != 0)
        return false;
    if (memmem(list, length, line, line_bytes) != NULL)
        return true;
    memcpy(list + length, line, line_bytes);
    put_end(list + length + line_bytes, length + line_bytes);
    return pwrite(file, list + length, line_bytes + END_BYTES, (off_t)length) == (ssize_t)(line_bytes + END_BYTES);
}

bool promises_add(int run, struct span suspect, const struct stand_in_orders *orders) {
    char line[LINE_BYTES_MAX];
    int bytes = snprintf(line, sizeof line,
                         "promise token=%" PRId64 " suspect=%.*s counter=%" PRId64 " record=%" PRId64 "\n",
                         orders->promise, (int)suspect.length, (const char *)suspect.at, orders->suspect_counter,
                         orders->record_version);
    int file = openat(run, "promises", O_RDWR | O_CLOEXEC | O_NOFOLLOW);
    if (file < 0)
        return false;
    bool added = bytes > 0 && (size_t)bytes < sizeof line && add_line(file, line, (size_t)bytes);
    return close(file) == 0 && added;
}
