package io.quorumfence.agent.storage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorumfence.wire.BlockWrite;
import io.quorumfence.wire.Layout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * How a storage lies in etcd, as the parts of a transaction. Each block of 4096 bytes is one key, named by its offset,
 * without the zeros at its end. A block of zeros has no key.
 */
record EtcdKeys(String prefix) {
    private static final int OFFSET_DIGITS = 16;

    static ObjectNode node() {
        return JsonNodeFactory.instance.objectNode();
    }

    JsonNode putToken(String writer, byte[] token) {
        return put(key("/writer/" + writer), token);
    }

    JsonNode hasToken(String writer, byte[] token) {
        return holds(key("/writer/" + writer), token);
    }

    List<JsonNode> hasHeader(ByteBuffer pair) {
        return Stream.of(0, Layout.BLOCK)
                .map(at -> holds(block(at), trimmed(pair.array(), pair.arrayOffset() + at)))
                .toList();
    }

    /** A put for each block that holds something, and one delete for each run of the others. */
    List<JsonNode> write(BlockWrite write) {
        List<JsonNode> steps = new ArrayList<>();
        long zerosFrom = write.offset();
        for (int at = 0; at < write.bytes().length; at += Layout.BLOCK) {
            byte[] value = trimmed(write.bytes(), at);
            if (value.length > 0) {
                delete(zerosFrom, write.offset() + at, steps);
                steps.add(put(block(write.offset() + at), value));
                zerosFrom = write.offset() + at + Layout.BLOCK;
            }
        }
        delete(zerosFrom, write.offset() + write.bytes().length, steps);
        return steps;
    }

    /**
     * Changes nothing, but sends its transaction through Raft. A paused member can answer a read-only transaction with
     * stale data before etcd 3.4.42, 3.5.28 and 3.6.9.
     */
    JsonNode deleteNothing() {
        return node().set("request_delete_range", node().put("key", key("/never")));
    }

    JsonNode read(Layout.Range range) {
        return node().set("request_range", span(range.offset(), range.end()));
    }

    /** The bytes of a range, from the response to its {@link #read}. */
    static ByteBuffer bytes(Layout.Range range, JsonNode response) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(range.length());
        try {
            for (JsonNode pair : response.required("response_range").path("kvs")) {
                String key = new String(decoded(pair.path("key")), StandardCharsets.UTF_8);
                long offset = Long.parseLong(key.substring(key.length() - OFFSET_DIGITS), 16);
                bytes.slice((int) (offset - range.offset()), Layout.BLOCK).put(0, decoded(pair.path("value")));
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IOException("etcd holds keys below the prefix that are not Quorumfence's", e);
        }
        return bytes;
    }

    private static byte[] decoded(JsonNode text) {
        return Base64.getDecoder().decode(text.asText());
    }

    private void delete(long from, long to, List<JsonNode> steps) {
        if (from < to) {
            steps.add(node().set("request_delete_range", span(from, to)));
        }
    }

    private JsonNode span(long from, long to) {
        return node().put("key", block(from)).put("range_end", block(to));
    }

    private static JsonNode put(byte[] key, byte[] value) {
        return node().set("request_put", node().put("key", key).put("value", value));
    }

    private static JsonNode holds(byte[] key, byte[] value) {
        ObjectNode compare = node().put("key", key).put("result", "EQUAL");
        return value.length == 0
                ? compare.put("target", "VERSION").put("version", 0)
                : compare.put("target", "VALUE").put("value", value);
    }

    private byte[] block(long offset) {
        return key("/block/" + HexFormat.of().toHexDigits(offset));
    }

    private byte[] key(String rest) {
        return (prefix + rest).getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] trimmed(byte[] bytes, int from) {
        int end = from + Layout.BLOCK;
        while (end > from && bytes[end - 1] == 0) {
            end--;
        }
        return Arrays.copyOfRange(bytes, from, end);
    }
}
