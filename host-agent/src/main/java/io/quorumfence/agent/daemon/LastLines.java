package io.quorumfence.agent.daemon;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.core.CoreConstants;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process ends, and its log first: lines wait for the console on a thread of their own (logback.xml), so that a
 * console that hangs holds up nobody. The end waits for them for as long as logback.xml says.
 */
public final class LastLines {
    /** An error of the program itself (EX_SOFTWARE): its supervisor begins the next one at once. */
    static final int EXIT_BUG = 70;

    private static final Logger LOG = LoggerFactory.getLogger(LastLines.class);

    private LastLines() {}

    /** An orderly end does this first. In the place of logback's own hook, which would run beside it. */
    static void after(Runnable leave) {
        LoggerContext log = log();
        Runtime runtime = Runtime.getRuntime();
        if (log.getObject(CoreConstants.SHUTDOWN_HOOK_THREAD) instanceof Thread own) {
            runtime.removeShutdownHook(own);
        }
        runtime.addShutdownHook(new Thread(
                () -> {
                    leave.run();
                    log.stop();
                },
                "agent-leaves"));
    }

    /** The end for a process that must not go on: as if it had crashed, but for its log. Does not return. */
    static void halt(int exitCode) {
        log().stop();
        Runtime.getRuntime().halt(exitCode);
    }

    /** A thread ended by what it did not expect. A JVM without memory or stack may have lost more than that thread. */
    public static void uncaught(Thread thread, Throwable problem) {
        LOG.error("thread {} has ended", thread.getName(), problem);
        if (problem instanceof VirtualMachineError) {
            halt(EXIT_BUG);
        }
    }

    private static LoggerContext log() {
        return (LoggerContext) LoggerFactory.getILoggerFactory();
    }
}
