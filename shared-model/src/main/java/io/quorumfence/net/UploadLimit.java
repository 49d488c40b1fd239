package io.quorumfence.net;

import io.vertx.core.Handler;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Limits the memory that the unfinished request bodies of one server hold together.
 *
 * <p>A new request is never refused, because stalled uploads could then lock the other callers out. Instead, the
 * oldest upload loses its connection. It belongs to the server's event loop.
 */
public final class UploadLimit implements Handler<HttpServerRequest> {
    /** A buffer that grows may take twice its content. */
    public static final long BYTES = 32 << 20;

    private record Upload(HttpServerRequest request, long bytes) {
        boolean isOver() {
            return request.isEnded()
                    || request.response().closed()
                    || request.response().ended();
        }
    }

    private final long largest;
    private final Handler<HttpServerRequest> next;
    private final Deque<Upload> uploads = new ArrayDeque<>();

    /** @param largest no route of {@code next} keeps more of a body */
    public UploadLimit(long largest, Handler<HttpServerRequest> next) {
        this.largest = largest;
        this.next = next;
    }

    @Override
    public void handle(HttpServerRequest request) {
        long bytes = announced(request);
        if (bytes > 0) {
            uploads.removeIf(Upload::isOver);
            long held = bytes + uploads.stream().mapToLong(Upload::bytes).sum();
            while (held > BYTES && !uploads.isEmpty()) {
                Upload oldest = uploads.removeFirst();
                held -= oldest.bytes;
                var unused = oldest.request.connection().close();
            }
            uploads.addLast(new Upload(request, bytes));
        }
        next.handle(request);
    }

    /** The HTTP decoder has refused a length that is no number. */
    private long announced(HttpServerRequest request) {
        if (request.headers().contains(HttpHeaders.TRANSFER_ENCODING)) {
            return largest;
        }
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        return length == null ? 0 : Math.min(largest, Long.parseLong(length));
    }
}
