package io.quorumfence.model.recovery;

import io.quorumfence.model.DurationParser;
import io.quorumfence.model.HostId;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * How one VM is recovered. A null field is not set at this level: the operator's policy overrides the libvirt metadata,
 * which overrides the default. The components are also the fields of the API, the attributes of the metadata and the
 * options of {@code qf vm policy}.
 *
 * @param hosts where the VM may be placed; empty for any host
 * @param apart keep-apart groups: two VMs of one group are never placed on one host
 * @param maxRestarts how many crashes in a row are followed by a restart
 * @param acceptRisk raise no alert when the VM would not come back after the loss of its host
 * @param after names or UUIDs of the VMs that must be ready before this one restarts
 * @param afterTimeout how long it waits for them, such as {@code 5m}
 * @param ready when the VM counts as ready: {@code agent} once its guest agent answers, or a time after its start
 * @param resetAfter how long its guest must hang to be reset, or {@code off}
 * @param together keep-together groups: the VMs of one group restart and move as one
 * @param spread groups whose VMs share a host only if one would otherwise stay down or block a drain
 * @param prefer the hosts to try first, in order
 * @param maintenance the {@link Maintenance#word} of what a drain does with the VM
 */
public record VmPolicy(
        @PolicyOption(help = "whether it is restarted") @Nullable
        Boolean restart,

        @PolicyOption(label = "N", help = "-1000 to 1000; the higher one starts first") @Nullable
        Integer priority,

        @PolicyOption(label = "HOST", help = "allowed hosts; '' for any") @Nullable
        List<HostId> hosts,

        @PolicyOption(label = "GROUP", help = "keep-apart groups; '' for none") @Nullable
        List<String> apart,

        @PolicyOption(label = "N", help = "restarts after crashes in a row") @Nullable
        Integer maxRestarts,

        @PolicyOption(help = "whether the cell is healthy although this VM would not come back") @Nullable
        Boolean acceptRisk,

        @PolicyOption(label = "VM", help = "restart once these are ready; '' for none") @Nullable
        List<String> after,

        @PolicyOption(label = "TIME", help = "then restart without them, such as 5m") @Nullable
        String afterTimeout,

        @PolicyOption(
                label = "agent|TIME",
                help = "it is ready when its guest agent answers, or this long after its start")
        @Nullable
        String ready,

        @PolicyOption(
                label = "TIME|off",
                help = "reset it when its guest agent is silent and it does no I/O for this long")
        @Nullable
        String resetAfter,

        @PolicyOption(label = "GROUP", help = "keep-together groups; '' for none") @Nullable
        List<String> together,

        @PolicyOption(label = "GROUP", help = "groups that are kept apart where possible; '' for none") @Nullable
        List<String> spread,

        @PolicyOption(label = "HOST", help = "hosts to try first, in order; '' for none") @Nullable
        List<HostId> prefer,

        @PolicyOption(label = "migrate|restart|stop", help = "what a drain does with it") @Nullable
        String maintenance) {
    private static final Pattern GROUP = Pattern.compile("[^,\\s\\p{Cntrl}]{1,64}");

    public static final VmPolicy UNSET = new VmPolicy(null, null, null, null, null);

    private static final int LIMIT = 1_000;
    private static final int DEFAULT_RESTARTS = 3;
    private static final String AGENT = "agent";
    private static final String OFF = "off";
    private static final String DEFAULT_DELAY = "30s";

    /** A disk that hangs takes about as long to be noticed. */
    private static final int RESET_MIN_S = 30;

    private static final int AFTER_MAX = 64;
    /** The only spelling that older agents and coordinators can read. */
    private static final Pattern STORED_TIME = Pattern.compile("\\d{1,6}[smh]");

    /** What a drain does with a VM. */
    public enum Maintenance {
        MIGRATE,
        /** Shuts it down and starts it on another host. */
        RESTART,
        /** Shuts it down, and starts it again when its host resumes. */
        STOP;

        private final String word = name().toLowerCase(Locale.ROOT);

        public String word() {
            return word;
        }

        private static Maintenance named(String text) {
            for (Maintenance choice : values()) {
                if (choice.word.equalsIgnoreCase(text.strip())) {
                    return choice;
                }
            }
            throw new IllegalArgumentException("maintenance must be migrate, restart or stop");
        }
    }

    public VmPolicy {
        if (priority != null && (priority < -LIMIT || priority > LIMIT)) {
            throw new IllegalArgumentException("priority must be from -1000 to 1000, not " + priority);
        }
        if (maxRestarts != null && (maxRestarts < 0 || maxRestarts > LIMIT)) {
            throw new IllegalArgumentException("maxRestarts must be from 0 to 1000, not " + maxRestarts);
        }
        hosts = hosts == null ? null : List.copyOf(hosts);
        apart = groups("apart", apart);
        if (after != null
                && (after.size() > AFTER_MAX || !after.stream().allMatch(vm -> vm.matches("\\P{Cntrl}{1,255}")))) {
            throw new IllegalArgumentException("after takes at most 64 names or UUIDs of VMs");
        }
        after = after == null ? null : List.copyOf(after);
        afterTimeout = time("afterTimeout", afterTimeout, null, 1);
        ready = time("ready", ready, AGENT, 0);
        resetAfter = time("resetAfter", resetAfter, OFF, RESET_MIN_S);
        together = distinct("together", groups("together", together));
        spread = distinct("spread", groups("spread", spread));
        prefer = distinct("prefer", prefer);
        maintenance =
                maintenance == null ? null : Maintenance.named(maintenance).word();
    }

    public VmPolicy(
            @Nullable Boolean restart,
            @Nullable Integer priority,
            @Nullable List<HostId> hosts,
            @Nullable List<String> apart,
            @Nullable Integer maxRestarts,
            @Nullable Boolean acceptRisk,
            @Nullable List<String> after,
            @Nullable String afterTimeout,
            @Nullable String ready,
            @Nullable String resetAfter) {
        this(
                restart,
                priority,
                hosts,
                apart,
                maxRestarts,
                acceptRisk,
                after,
                afterTimeout,
                ready,
                resetAfter,
                null,
                null,
                null,
                null);
    }

    public VmPolicy(
            @Nullable Boolean restart,
            @Nullable Integer priority,
            @Nullable List<HostId> hosts,
            @Nullable List<String> apart,
            @Nullable Integer maxRestarts,
            @Nullable Boolean acceptRisk) {
        this(restart, priority, hosts, apart, maxRestarts, acceptRisk, null, null, null, null);
    }

    public VmPolicy(
            @Nullable Boolean restart,
            @Nullable Integer priority,
            @Nullable List<HostId> hosts,
            @Nullable List<String> apart,
            @Nullable Integer maxRestarts) {
        this(restart, priority, hosts, apart, maxRestarts, null);
    }

    /** A policy that sets only the start order and the watching of the guest. */
    public static VmPolicy ofGuest(
            @Nullable List<String> after,
            @Nullable String afterTimeout,
            @Nullable String ready,
            @Nullable String resetAfter) {
        return new VmPolicy(null, null, null, null, null, null, after, afterTimeout, ready, resetAfter);
    }

    /** A policy that sets only these rules of placement. */
    public static VmPolicy ofPlacement(
            @Nullable List<String> together,
            @Nullable List<String> spread,
            @Nullable List<HostId> prefer,
            @Nullable String maintenance) {
        return new VmPolicy(
                null, null, null, null, null, null, null, null, null, null, together, spread, prefer, maintenance);
    }

    /** This policy, with its unset fields taken from the other one. */
    public VmPolicy over(VmPolicy base) {
        return new VmPolicy(
                restart == null ? base.restart : restart,
                priority == null ? base.priority : priority,
                hosts == null ? base.hosts : hosts,
                apart == null ? base.apart : apart,
                maxRestarts == null ? base.maxRestarts : maxRestarts,
                acceptRisk == null ? base.acceptRisk : acceptRisk,
                after == null ? base.after : after,
                afterTimeout == null ? base.afterTimeout : afterTimeout,
                ready == null ? base.ready : ready,
                resetAfter == null ? base.resetAfter : resetAfter,
                together == null ? base.together : together,
                spread == null ? base.spread : spread,
                prefer == null ? base.prefer : prefer,
                maintenance == null ? base.maintenance : maintenance);
    }

    /** The fields that release 0.4 knows, and therefore passes on. */
    public VmPolicy withoutAddedFields() {
        return new VmPolicy(
                restart, priority, hosts, apart, maxRestarts, acceptRisk, after, afterTimeout, ready, resetAfter);
    }

    /** The other fields of a VM's metadata, in a form that release 0.4 passes on with the VM's entry. */
    public List<Part> addedFieldsAsParts() {
        return CatalogCodec.parts(this);
    }

    /** The fields that the first release of recovery knows. */
    VmPolicy olderFields() {
        return new VmPolicy(restart, priority, hosts, apart, maxRestarts);
    }

    /** The other fields that release 0.4 knows. */
    VmPolicy newerFields() {
        return new VmPolicy(null, null, null, null, null, acceptRisk, after, afterTimeout, ready, resetAfter);
    }

    public boolean restartOrDefault() {
        return restart == null || restart;
    }

    public int priorityOrDefault() {
        return priority == null ? 0 : priority;
    }

    public List<HostId> hostsOrDefault() {
        return hosts == null ? List.of() : hosts;
    }

    public List<String> apartOrDefault() {
        return apart == null ? List.of() : apart;
    }

    public List<String> togetherOrDefault() {
        return together == null ? List.of() : together;
    }

    public List<String> spreadOrDefault() {
        return spread == null ? List.of() : spread;
    }

    public List<HostId> preferOrDefault() {
        return prefer == null ? List.of() : prefer;
    }

    public Maintenance maintenanceOrDefault() {
        return maintenance == null ? Maintenance.MIGRATE : Maintenance.named(maintenance);
    }

    public boolean acceptRiskOrDefault() {
        return acceptRisk != null && acceptRisk;
    }

    public int maxRestartsOrDefault() {
        return maxRestarts == null ? DEFAULT_RESTARTS : maxRestarts;
    }

    public List<String> afterOrDefault() {
        return after == null ? List.of() : after;
    }

    public String afterTimeoutOrDefault() {
        return afterTimeout == null ? "5m" : afterTimeout;
    }

    public String readyOrDefault() {
        return ready == null ? DEFAULT_DELAY : ready;
    }

    public String resetAfterOrDefault() {
        return resetAfter == null ? OFF : resetAfter;
    }

    public long afterTimeoutNs() {
        return nanos(afterTimeoutOrDefault());
    }

    public boolean waitsForGuestAgent() {
        return AGENT.equals(ready);
    }

    /** From the start to readiness. With {@code ready: agent} it applies where nobody can ask the guest agent. */
    public long readyDelayNs() {
        return nanos(waitsForGuestAgent() ? DEFAULT_DELAY : readyOrDefault());
    }

    public boolean resetsHungGuest() {
        return !resetAfterOrDefault().equals(OFF);
    }

    public long resetAfterNs() {
        return resetsHungGuest() ? nanos(resetAfterOrDefault()) : Long.MAX_VALUE;
    }

    private static @Nullable List<String> groups(String field, @Nullable List<String> names) {
        if (names != null && !names.stream().allMatch(GROUP.asMatchPredicate())) {
            throw new IllegalArgumentException(field + ": a group name has 1 to 64 characters and no blank or comma");
        }
        return names == null ? null : List.copyOf(names);
    }

    /** The limit is that of {@code after}, in which {@link CatalogCodec} stores these fields. */
    private static <T> @Nullable List<T> distinct(String field, @Nullable List<T> names) {
        if (names != null && names.size() > AFTER_MAX) {
            throw new IllegalArgumentException(field + " takes at most 64 names");
        }
        return names == null ? null : List.copyOf(new LinkedHashSet<>(names));
    }

    /** The usual spelling of a time, or of the word that may stand in its place. A bare number means seconds. */
    private static @Nullable String time(String field, @Nullable String given, @Nullable String word, int minS) {
        String text = given == null ? null : given.strip().toLowerCase(Locale.ROOT);
        if (text == null || text.equals(word)) {
            return text;
        }
        long ns = nanos(text);
        if (ns < TimeUnit.SECONDS.toNanos(minS) || ns > TimeUnit.DAYS.toNanos(1)) {
            throw new IllegalArgumentException(field + " must be " + (word == null ? "" : word + " or ")
                    + "a time from " + minS + "s to 24h, such as 90s or 5m");
        }
        String compact = text.replace(" ", "");
        return STORED_TIME.matcher(compact).matches()
                ? compact
                : Duration.ofNanos(ns).plusMillis(999).toSeconds() + "s";
    }

    /** Negative if the text is no time. */
    private static long nanos(String text) {
        return DurationParser.read(text.chars().allMatch(Character::isDigit) ? text + "s" : text)
                .map(Duration::toNanos)
                .orElse(-1L);
    }
}
