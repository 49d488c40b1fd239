package io.quorumfence.coordinator.protocol;

import java.util.List;
import java.util.stream.Stream;

/**
 * One message to the receivers, and how far it has got.
 *
 * @param id the same on every coordinator that derives this message from the same earlier ones
 * @param number its place among the messages of its topic, from 1
 * @param follows the ids of the messages that it brings up to date
 * @param pending the receivers that have yet to accept it
 * @param late the receivers that got it from one coordinator, although another had dropped it as outdated
 */
public record Notice(
        String id,
        int number,
        List<String> follows,
        long atMs,
        Topic topic,
        Content content,
        List<String> pending,
        List<String> delivered,
        List<String> late) {
    public Notice {
        follows = List.copyOf(follows);
        pending = pending.stream().distinct().sorted().toList();
        late = late.stream().distinct().sorted().toList();
        delivered = delivered.stream().distinct().sorted().toList();
    }

    public Notice with(List<String> nowPending, List<String> nowDelivered, List<String> nowLate) {
        return new Notice(id, number, follows, atMs, topic, content, nowPending, nowDelivered, nowLate);
    }

    public Notice pendingFor(List<String> receivers) {
        return with(receivers, delivered, late);
    }

    public Notice acceptedBy(String receiver) {
        return with(
                pending.stream().filter(name -> !name.equals(receiver)).toList(),
                Stream.concat(delivered.stream(), Stream.of(receiver)).toList(),
                late);
    }

    /**
     * What a series of messages is about.
     *
     * @param code host-failed, host-shut-down, vms-down, vms-restarted, cell-unreachable, cell-shutdown, test,
     *     or an alert's code
     * @param incident the incident's id, or empty
     * @param severity info, warning or critical
     */
    public record Topic(String code, String incident, String severity) {
        public String key() {
            return incident.isEmpty() ? code : code + "." + incident;
        }
    }

    /**
     * What a message says.
     *
     * @param sinceMs when the trouble began
     * @param hosts those that it concerns
     * @param vms the UUIDs of the VMs that it concerns; for an incident, those that do not run yet
     */
    public record Content(
            Phase phase, long sinceMs, List<String> hosts, List<String> vms, String title, List<String> lines) {
        public Content {
            hosts = hosts.stream().sorted().toList();
            vms = vms.stream().distinct().sorted().toList();
            lines = List.copyOf(lines);
        }

        /** A change of these needs another message. A change of the words does not. */
        public String facts() {
            return phase == Phase.OVER ? phase.word() : phase.word() + hosts + vms;
        }
    }

    /** How far the trouble has come. */
    public enum Phase implements Word {
        BEGUN,
        /** A failover takes longer than it should. */
        OVERDUE,
        /** Each VM of a failed host runs again or stays down. */
        SETTLED,
        OVER
    }
}
