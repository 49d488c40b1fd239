package io.quorumfence.yaml;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Reads an operator's file as editors save it: UTF-8, UTF-16 with a byte order mark, or else Windows-1252. Blocks. */
public final class TextFile {
    private TextFile() {}

    public static String read(Path path) throws IOException {
        return decode(SmallFile.bytes(path));
    }

    public static String decode(byte[] content) {
        ByteBuffer bytes = ByteBuffer.wrap(content);
        char mark = bytes.remaining() < 2 ? 0 : bytes.getChar(0);
        if (mark == 0xFEFF || mark == 0xFFFE) {
            return StandardCharsets.UTF_16.decode(bytes).toString();
        }
        try {
            String text = StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
            return text.startsWith("\uFEFF") ? text.substring(1) : text;
        } catch (CharacterCodingException notUtf8) {
            return Charset.forName("windows-1252").decode(bytes.rewind()).toString();
        }
    }
}
