package io.quorumfence.coordinator.access;

import io.vertx.core.http.HttpServerRequest;
import java.util.regex.Pattern;

/**
 * Recognises changes that a browser sends on behalf of another site, so that the API refuses them and no foreign page
 * can act for an operator. Other clients send neither {@code Sec-Fetch-Site} nor {@code Origin}.
 */
public final class BrowserOrigin {
    private static final Pattern ADDRESS = Pattern.compile("(localhost|[0-9.]+|\\[[0-9a-f:.]+])(:[0-9]+)?");

    private BrowserOrigin() {}

    public static boolean isForeign(HttpServerRequest request, boolean authenticates) {
        // Browsers send this header only to HTTPS and loopback origins, which DNS rebinding cannot imitate.
        String site = request.getHeader("Sec-Fetch-Site");
        if (site != null) {
            return !site.equals("same-origin") && !site.equals("none");
        }
        String origin = request.getHeader("Origin");
        if (origin == null) {
            return false;
        }
        String host = request.getHeader("Host");
        if (host == null || !origin.equalsIgnoreCase(request.scheme() + "://" + host)) {
            return true;
        }
        // A foreign site can point its own DNS name at this port, and then looks like the same origin.
        return !authenticates && !request.isSSL() && !ADDRESS.matcher(host).matches();
    }
}
