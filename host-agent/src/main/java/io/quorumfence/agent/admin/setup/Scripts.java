package io.quorumfence.agent.admin.setup;

/**
 * Pieces of the POSIX shell scripts that the set-up commands run on the hosts over ssh. Texts stay data, and are never
 * the argument of a process, where {@code ps} would show a secret. Pure.
 */
final class Scripts {
    private Scripts() {}

    static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    /** Writes a file whole or not at all. A path that begins with {@code ~/} is in root's home. */
    static String replace(String path, String mode, String text) {
        return """
                file=%s
                mkdir -p "${file%%/*}"
                part=$(mktemp "$file.XXXXXX")
                printf %%s %s >"$part"
                chmod %s "$part"
                sync "$part"
                mv "$part" "$file"
                """.formatted(word(path), quoted(text), mode);
    }

    /** Writes a file unless it exists. */
    static String create(String path, String mode, String text) {
        return "if [ ! -e " + word(path) + " ]; then\n" + replace(path, mode, text) + "fi\n";
    }

    /** Ends the script with the service's last error if systemd has given that service up. */
    static String unlessFailed(String service) {
        return """
                if systemctl is-failed --quiet quorumfence-%1$s; then
                    echo "quorumfence-%1$s has failed: $(journalctl -b -q -t quorumfence-%1$s -p err -n 1 -o cat)" >&2
                    exit 1
                fi
                """.formatted(service);
    }

    private static String word(String path) {
        return path.startsWith("~/") ? "~/" + quoted(path.substring(2)) : quoted(path);
    }
}
