package io.quorumfence.agent.effect.alert;

import java.io.IOException;

/** One way to tell somebody. One attempt a call; who retries is {@link AlertDelivery}. */
interface AlertChannel {
    String name();

    /** Blocks for at most the attempt's timeout; a failure's message is one line without a secret. */
    void attempt(String json) throws IOException, InterruptedException;
}
