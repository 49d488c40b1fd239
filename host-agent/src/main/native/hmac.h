/* HMAC-SHA256 (RFC 2104, FIPS 180-4) under a key of 32 bytes. A crypto library would more than double the memory that
 * the stand-in locks. */
#ifndef QF_HMAC_H
#define QF_HMAC_H

#include <stddef.h>
#include <stdint.h>

#define HMAC_BYTES 32

void sha256(const uint8_t *text, size_t length, uint8_t digest[HMAC_BYTES]);
void hmac_sha256(const uint8_t key[HMAC_BYTES], const uint8_t *text, size_t length, uint8_t digest[HMAC_BYTES]);

#endif
