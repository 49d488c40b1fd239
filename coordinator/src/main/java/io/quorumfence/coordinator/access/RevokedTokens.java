package io.quorumfence.coordinator.access;

import io.quorumfence.cause.Causes;
import io.quorumfence.file.DurableFiles;
import io.quorumfence.yaml.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The hashes of all tokens that any coordinator is known to have revoked. A coordinator may not write its token file,
 * so it keeps them in a file of its own, one hash a line. A revocation is never undone. Any thread.
 */
public final class RevokedTokens {
    private static final Logger LOG = LoggerFactory.getLogger(RevokedTokens.class);

    private final Set<String> hashes = ConcurrentHashMap.newKeySet();
    private @Nullable Path file;
    private int saved;
    private boolean isFailing;

    RevokedTokens() {}

    /** Reads what an earlier process has learned, and saves there from now on. Blocks. */
    public synchronized void keepIn(Path path) {
        file = path;
        try {
            List<String> kept = Files.exists(path) ? TextFile.read(path).lines().toList() : List.of();
            learn(kept);
            saved = (int) kept.stream().filter(Token::isHash).distinct().count();
        } catch (IOException e) {
            LOG.warn("Revoked tokens must be learned again: {}", Causes.ofFile(path, e));
        }
    }

    /** Does not block. */
    public void learn(List<String> more) {
        more.stream().filter(Token::isHash).forEach(hashes::add);
    }

    public List<String> all() {
        return hashes.stream().sorted().toList();
    }

    boolean contains(String hash) {
        return hashes.contains(hash);
    }

    /** Blocks if there is something new. */
    synchronized void save() {
        if (file == null || saved == hashes.size()) {
            return;
        }
        List<String> now = all();
        try {
            DurableFiles.replace(file, String.join("\n", now) + "\n");
            saved = now.size();
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                LOG.warn("Cannot save the revoked tokens for the next start: {}", Causes.ofFile(file, e));
            }
            isFailing = true;
        }
    }
}
