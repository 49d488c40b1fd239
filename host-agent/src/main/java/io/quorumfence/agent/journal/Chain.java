package io.quorumfence.agent.journal;

import io.quorumfence.wire.Sha256;

/**
 * The number and hash of the journal's last line. The next line carries the hash, so a lost or changed line shows.
 *
 * @param seq 0 before the first line
 * @param hash SHA-256 of the last line without its newline, in hex
 */
record Chain(long seq, String hash) {
    static final Chain START = new Chain(0, "0".repeat(64));

    Chain after(byte[] line) {
        return new Chain(seq + 1, sha256(line));
    }

    static String sha256(byte[] line) {
        return Sha256.hex(line);
    }
}
