package io.quorumfence.agent.recovery.host;

/**
 * What it takes to start a VM again. It may hold secrets, so it goes to other agents only and never to a log.
 *
 * @param live the domain as it runs, hot-plugged devices included
 * @param persistent its stored configuration; empty for a transient domain
 * @param paused whether its owner has paused it
 */
public record Definition(String live, String persistent, boolean paused) {
    @Override
    public String toString() {
        return "Definition[hidden]";
    }
}
