package io.quorumfence.agent.hook;

import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.model.observation.RequestObservation.ArrivalAsked;
import io.quorumfence.model.observation.RequestObservation.StartAsked;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the questions of {@code qf-hook} and words the agent's answers, one line each. Pure. */
final class HookLine {
    static final int MAX = 256;
    static final String GLASS = "glass v1";
    static final String SHOW = "show v1";
    /** Ends each question for the core, whose answer a {@link #waitLine} may precede. */
    static final String PATIENT = " patient";

    static final String FREE = "free\n";
    static final String REFUSE = "refuse ";
    static final String NOT_UNDERSTOOD =
            REFUSE + HostRefusal.NOT_UNDERSTOOD.code() + " the hook and the agent are of different releases\n";
    static final String NO_ANSWER = REFUSE + HostRefusal.NO_ANSWER.code() + " the agent did not decide in time\n";

    private static final String NUMBER = "(\\d{1,18})";
    private static final String UUID = "([0-9a-f-]{36})";
    private static final Pattern START = Pattern.compile(
            "start v1 vm=" + UUID + " incoming=([01]) remains=" + NUMBER + " asked=" + NUMBER + PATIENT);
    private static final Pattern ARRIVAL = Pattern.compile(
            "arrival v1 vm=" + UUID + " reservation=" + NUMBER + " remains=" + NUMBER + " asked=" + NUMBER + PATIENT);
    private static final Pattern RELEASED = Pattern.compile("released v1 vm=" + UUID + " said=" + NUMBER);

    private static final Pattern DISKS = Pattern.compile("disks v1 vm=" + UUID + " incoming=([01])");
    /** The hook reads answers of up to 1,023 bytes. */
    static final int DETAIL_BYTES = 960;

    /** Asks whether another VM uses the disks of this one. */
    record DisksAsked(VmId vm, boolean incoming) {}

    private HookLine() {}

    static Optional<DisksAsked> disks(String line) {
        Matcher disks = DISKS.matcher(line);
        return disks.matches()
                ? vm(disks.group(1)).map(vm -> new DisksAsked(vm, disks.group(2).equals("1")))
                : Optional.empty();
    }

    /** One line, whatever the names in the detail are. */
    static String refusal(String code, String detail) {
        CharBuffer text = CharBuffer.wrap(detail.replaceAll("\\p{C}", " "));
        StandardCharsets.UTF_8.newEncoder().encode(text, ByteBuffer.allocate(DETAIL_BYTES), true);
        return REFUSE + code + ": " + text.flip() + "\n";
    }

    /** The question, or empty when it is none. */
    static Optional<RequestObservation> question(String line, ReplyId id) {
        Matcher start = START.matcher(line);
        if (start.matches()) {
            return vm(start.group(1))
                    .map(vm -> new StartAsked(
                            id,
                            vm,
                            start.group(2).equals("1"),
                            Long.parseLong(start.group(3)),
                            Long.parseLong(start.group(4))));
        }
        Matcher arrival = ARRIVAL.matcher(line);
        return arrival.matches()
                ? vm(arrival.group(1))
                        .map(vm -> new ArrivalAsked(
                                id,
                                vm,
                                Long.parseLong(arrival.group(2)),
                                Long.parseLong(arrival.group(3)),
                                Long.parseLong(arrival.group(4))))
                : Optional.empty();
    }

    /** Comes before the answer: the hook shall wait this long in all. */
    static String waitLine(long totalMs) {
        return "wait " + totalMs + "\n";
    }

    /** The VM that a question is about. */
    static Optional<VmId> vm(RequestObservation question) {
        if (question instanceof StartAsked start) {
            return Optional.of(start.vm());
        }
        return question instanceof ArrivalAsked arrival ? Optional.of(arrival.vm()) : Optional.empty();
    }

    static Optional<LocalObservation.VmReleased> released(String line) {
        Matcher m = RELEASED.matcher(line);
        return m.matches()
                ? vm(m.group(1)).map(vm -> new LocalObservation.VmReleased(vm, Long.parseLong(m.group(2))))
                : Optional.empty();
    }

    private static Optional<VmId> vm(String text) {
        try {
            return Optional.of(VmId.of(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** The answer. A migration's names its reservation. */
    static String of(ReplyCommand reply, RequestObservation question) {
        if (reply instanceof ReplyCommand.ReplyAdmitted yes) {
            boolean incoming = question instanceof StartAsked asked && asked.incoming();
            return "allow " + yes.spentBelow() + (incoming ? " reservation " + yes.claim() : "") + "\n";
        }
        if (reply instanceof ReplyCommand.ReplyRefused no) {
            return refusal(no.code(), no.detail());
        }
        return NOT_UNDERSTOOD;
    }
}
