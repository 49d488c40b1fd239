package io.quorumfence.testkit;

import io.vertx.core.Vertx;
import java.lang.reflect.Proxy;
import java.time.Duration;

/** For tests of code with a short fixed deadline that is not their subject. */
public final class StoppedTimers {
    private StoppedTimers() {}

    /** The same Vert.x, except that its one-shot timers do not fire during a test. */
    public static Vertx of(Vertx vertx) {
        return (Vertx) Proxy.newProxyInstance(
                Vertx.class.getClassLoader(), new Class<?>[] {Vertx.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("setTimer")) {
                        arguments[0] = Duration.ofHours(1).toMillis();
                    }
                    return method.invoke(vertx, arguments);
                });
    }
}
