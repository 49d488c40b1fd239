package io.quorumfence.coordinator.api;

import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

/** Serves the live page's files from memory, so that a hung local disk cannot block the event loop. */
public final class PageFiles {
    private static final Map<String, String> TYPES = Map.of(
            "index.html", "text/html; charset=utf-8",
            "assets/index.js", "text/javascript; charset=utf-8",
            "assets/index.css", "text/css; charset=utf-8",
            "assets/icon.svg", "image/svg+xml");

    private final Map<String, Buffer> files = new HashMap<>();

    /** Reads the files from the jar; blocks. A build without the page still serves the API. */
    public PageFiles() {
        for (String name : TYPES.keySet()) {
            try (InputStream in = PageFiles.class.getResourceAsStream("/page/" + name)) {
                if (in != null) {
                    files.put(name, Buffer.buffer(in.readAllBytes()));
                }
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read " + name + " from the coordinator's jar", e);
            }
        }
    }

    public void mount(Router router) {
        router.get("/").handler(request -> serve(request, "index.html"));
        router.get("/assets/:file").handler(request -> serve(request, "assets/" + request.pathParam("file")));
    }

    private void serve(RoutingContext request, String name) {
        Buffer file = files.get(name);
        if (file == null) {
            Reply.notFound(
                            files.isEmpty()
                                    ? "this coordinator was built without its page"
                                    : "the page has no such file")
                    .send(request);
        } else {
            request.response()
                    .putHeader("Content-Type", TYPES.get(name))
                    .putHeader("Cache-Control", "no-cache")
                    .end(file);
        }
    }
}
