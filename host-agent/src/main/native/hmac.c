#include "hmac.h"

#include <string.h>

#define BLOCK 64

static const uint32_t initial[8] = {
    0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19,
};

static const uint32_t constants[64] = {
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
    0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
    0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
    0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
    0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
    0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
    0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
    0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2,
};

static uint32_t rotate(uint32_t word, unsigned bits) { return word >> bits | word << (32 - bits); }

static void compress(uint32_t state[8], const uint8_t block[BLOCK]) {
    uint32_t w[64];
    for (size_t i = 0; i < 16; i++) {
        const uint8_t *at = block + 4 * i;
        w[i] = (uint32_t)at[0] << 24 | (uint32_t)at[1] << 16 | (uint32_t)at[2] << 8 | at[3];
    }
    for (size_t i = 16; i < 64; i++)
        w[i] = w[i - 16] + (rotate(w[i - 15], 7) ^ rotate(w[i - 15], 18) ^ w[i - 15] >> 3) + w[i - 7] +
               (rotate(w[i - 2], 17) ^ rotate(w[i - 2], 19) ^ w[i - 2] >> 10);
    uint32_t a = state[0], b = state[1], c = state[2], d = state[3];
    uint32_t e = state[4], f = state[5], g = state[6], h = state[7];
    for (size_t i = 0; i < 64; i++) {
        uint32_t one = h + (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) + ((e & f) ^ (~e & g)) + constants[i] + w[i];
        uint32_t two = (rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
        h = g, g = f, f = e, e = d + one;
        d = c, c = b, b = a, a = one + two;
    }
    const uint32_t sums[8] = {a, b, c, d, e, f, g, h};
    for (size_t i = 0; i < 8; i++)
        state[i] += sums[i];
}

/* Ends a hash whose state has taken in `before` bytes, in whole blocks. */
static void finish(uint32_t state[8], size_t before, const uint8_t *text, size_t length, uint8_t digest[HMAC_BYTES]) {
    uint8_t block[2 * BLOCK];
    size_t rest = length % BLOCK;
    for (size_t at = 0; at < length - rest; at += BLOCK)
        compress(state, text + at);

    size_t end = rest < BLOCK - 8 ? BLOCK : 2 * BLOCK;
    uint64_t bits = 8 * ((uint64_t)length + before);
    memset(block, 0, sizeof block);
    memcpy(block, text + length - rest, rest);
    block[rest] = 0x80;
    for (size_t i = 0; i < 8; i++)
        block[end - 1 - i] = (uint8_t)(bits >> 8 * i);
    for (size_t at = 0; at < end; at += BLOCK)
        compress(state, block + at);

    for (size_t i = 0; i < HMAC_BYTES; i++)
        digest[i] = (uint8_t)(state[i / 4] >> (24 - 8 * (i % 4)));
}

void sha256(const uint8_t *text, size_t length, uint8_t digest[HMAC_BYTES]) {
    uint32_t state[8];
    memcpy(state, initial, sizeof state);
    finish(state, 0, text, length, digest);
}

/* SHA-256 of the padded key, each byte xor `pad`, followed by the text. */
static void keyed_hash(const uint8_t key[HMAC_BYTES], uint8_t pad, const uint8_t *text, size_t length,
                       uint8_t digest[HMAC_BYTES]) {
    uint32_t state[8];
    uint8_t block[BLOCK];
    memcpy(state, initial, sizeof state);
    for (size_t i = 0; i < BLOCK; i++)
        block[i] = i < HMAC_BYTES ? key[i] ^ pad : pad;
    compress(state, block);
    finish(state, BLOCK, text, length, digest);
}

void hmac_sha256(const uint8_t key[HMAC_BYTES], const uint8_t *text, size_t length, uint8_t digest[HMAC_BYTES]) {
    uint8_t inner[HMAC_BYTES];
    keyed_hash(key, 0x36, text, length, inner);
    keyed_hash(key, 0x5c, inner, sizeof inner, digest);
}
