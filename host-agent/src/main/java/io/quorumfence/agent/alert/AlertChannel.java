package io.quorumfence.agent.alert;

import java.io.IOException;

/** Delivers an alert to one receiver. Each call is one attempt, and {@link AlertDelivery} repeats it. */
interface AlertChannel {
    String name();

    /** Blocks for at most the attempt's timeout; a failure's message is one line without a secret. */
    void attempt(String json) throws IOException, InterruptedException;
}
