package io.quorumfence.yaml;

/** A text is not usable YAML. The message never quotes the line, which may hold a secret. */
public final class YamlSyntaxException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    YamlSyntaxException(int line, String problem) {
        this("is not YAML: " + problem + " (line " + line + ")");
    }

    /** @param message follows the name of the file */
    YamlSyntaxException(String message) {
        super(message);
    }
}
