package io.quorumfence.agent.disk;

import io.quorumfence.agent.disk.core.ReadResult;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.VolumeFact;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the state and the options of a DRBD volume mean for a VM.
 *
 * @param host this host's name, by which its peers know it
 */
record DrbdVolume(DrbdStatus.Volume status, ReadResult result, DrbdOptions options, String host) {
    private static final String PROMOTION =
            "install the hook and name the VM's hosts as in docs/reference/drbd.md#promotion";
    private static final String MIGRATION = "set allow-two-primaries as in docs/reference/drbd.md#live-migration";
    private static final Pattern CANNOT_FAIL_WRITES = Pattern.compile("9\\.(0\\.\\d+|1\\.1?\\d|2\\.[0-8])(\\D.*)?");
    private static final Pattern DIVERGES = Pattern.compile("9\\.([01]\\.\\d+|2\\.(\\d|1[0-8])|3\\.[0-2])(\\D.*)?");
    private static final String TWO_PRIMARIES = "allow-two-primaries yes";

    DiskAnswer state(String moduleVersion) {
        Optional<String> whyNot = whyNot();
        if (whyNot.isPresent()) {
            // On such a version a killed VM cannot end, and one that stays goes on when the quorum returns.
            boolean hangs = result == ReadResult.FROZEN
                    && CANNOT_FAIL_WRITES.matcher(moduleVersion).matches();
            return new DiskAnswer(hangs ? ReadResult.HUNG : result, whyNot.get());
        }
        Map<VolumeFact, String> facts = new EnumMap<>(VolumeFact.class);
        facts.put(VolumeFact.READ_REPLICAS, replicas(true));
        if (status.isPrimary()) {
            boolean isSynchronous = !options.isAsynchronous();
            facts.put(VolumeFact.CURRENT_REPLICAS, isSynchronous && options.hasQuorum() ? "" : replicas(isSynchronous));
            facts.put(
                    VolumeFact.NO_MIGRATION,
                    options.has(TWO_PRIMARIES) ? "" : "DRBD allows only one Primary; " + MIGRATION);
        } else {
            if (!promotesItself()) {
                facts.put(VolumeFact.NEEDS_HOOK, noPromotion() + "; " + promotion());
            }
            if (!status.primaryPeers().stream().allMatch(peer -> options.has(peer, TWO_PRIMARIES))) {
                facts.put(VolumeFact.BUSY, "DRBD still has another host as Primary");
            }
            if (!hasOwn()) {
                facts.put(VolumeFact.REMOTE, "its DRBD replica is " + status.disk());
            }
        }
        return new DiskAnswer(result, "", facts);
    }

    private Optional<String> whyNot() {
        if (!status.hasQuorum()) {
            return Optional.of("DRBD has no quorum there; connect the replicas");
        }
        if (replicas(true).isEmpty()) {
            return Optional.of("its DRBD replica is " + status.disk()
                    + (status.hasPrimaryPeer()
                            ? ", and only the Primary has current data; wait for the resync, or add a replica"
                            : " and reaches no current one; connect the replicas"));
        }
        if (result != ReadResult.READ) {
            return Optional.of("DRBD suspends or fails its requests; see drbdsetup status " + status.resource());
        }
        return status.mayPromote() || status.isPrimary() || status.hasPrimaryPeer()
                ? Optional.empty()
                : Optional.of("DRBD cannot promote it yet; see drbdsetup status " + status.resource());
    }

    /** Replicas that are connected and up to date hold the same data. A host without one has only its peers. */
    private String replicas(boolean withPeers) {
        return Stream.concat(
                        Stream.of(host).filter(any -> hasOwn()),
                        status.peers().stream()
                                .filter(any -> withPeers || !hasOwn())
                                .map(peer -> status.isVersion9() ? peer : VolumeFact.PEER_OF + host))
                .map(name -> name.toLowerCase(Locale.ROOT))
                .sorted()
                .collect(Collectors.joining(","));
    }

    private boolean hasOwn() {
        return status.disk().equals("UpToDate");
    }

    private boolean promotesItself() {
        return status.isVersion9() && !options.has("auto-promote no");
    }

    private String noPromotion() {
        return status.isVersion9() ? "DRBD's auto-promote is off" : "DRBD 8.4 does not promote a volume by itself";
    }

    private String promotion() {
        return status.isVersion9() ? "set auto-promote yes, or " + PROMOTION : PROMOTION;
    }

    /** Each advice once, with the resources that it concerns. */
    static List<Disks.Advice> advice(List<DrbdVolume> volumes, String moduleVersion) {
        Map<String, Set<String>> resources = new HashMap<>();
        Map<String, Disks.Advice> byText = new LinkedHashMap<>();
        for (DrbdVolume volume : volumes) {
            for (Disks.Advice advice : volume.advice(moduleVersion)) {
                byText.merge(advice.text(), advice, (one, other) -> one.isSerious() ? one : other);
                resources
                        .computeIfAbsent(advice.text(), text -> new TreeSet<>())
                        .add(volume.status.resource());
            }
        }
        return byText.values().stream()
                .map(advice -> {
                    List<String> names = List.copyOf(resources.getOrDefault(advice.text(), Set.of()));
                    String subject = Phrases.agreeing(names.size(), "DRBD resource ", "DRBD resources ");
                    return advice(
                            advice.isSerious(), subject + Phrases.some(names) + ": " + advice.text(), advice.remedy());
                })
                .toList();
    }

    List<Disks.Advice> advice(String moduleVersion) {
        List<Disks.Advice> all = new ArrayList<>();
        if (DIVERGES.matcher(moduleVersion).matches()) {
            boolean hangs = CANNOT_FAIL_WRITES.matcher(moduleVersion).matches();
            all.add(advice(
                    hangs || !hasOwn(),
                    "DRBD " + moduleVersion
                            + (hangs
                                    ? " cannot fail suspended writes, so only a reset ends the VM"
                                    : " can let the replicas differ unnoticed if a VM runs on a diskless host"),
                    "upgrade to DRBD 9.2.19, 9.3.3 or later"));
        }
        if (options.isAsynchronous()) {
            all.add(advice(true, "with protocol A no other replica counts as current", "set protocol C"));
        }
        if (options.has(DrbdOptions.LEFT_OUT)) {
            all.add(advice(true, "a node outside DRBD's quorum can write on alone", "remove " + DrbdOptions.LEFT_OUT));
        } else if (!options.hasQuorum()) {
            all.add(advice(
                    true,
                    "without DRBD's quorum, a host that is cut off writes on alone, so its VMs do not fail over",
                    status.isVersion9()
                            ? "set quorum majority, with a diskless third node if there are two replicas"
                            : "use DRBD 9 with quorum majority; see docs/reference/drbd.md#old-replicas"));
        }
        if (status.isVersion9()) {
            all.addAll(adviceOnOutages());
        }
        if (!promotesItself()) {
            all.add(advice(false, noPromotion(), promotion()));
        }
        all.add(
                options.has(TWO_PRIMARIES)
                        ? advice(
                                false,
                                "allow-two-primaries removes DRBD's own guard against a second writer",
                                "keep the hook enforcing, or set it only for a drain")
                        : advice(
                                false,
                                "a live migration needs two Primaries",
                                MIGRATION + ", unless your cloud does that"));
        return all;
    }

    private List<Disks.Advice> adviceOnOutages() {
        List<Disks.Advice> all = new ArrayList<>();
        if (options.has("on-no-quorum io-error")) {
            all.add(advice(
                    true, "a short loss of DRBD's quorum gives guests I/O errors", "set on-no-quorum suspend-io"));
        }
        if (options.value("fencing").isPresent()) {
            all.add(advice(
                    true, "after a host's loss, writes depend on DRBD's fence handler", "set fencing dont-care"));
        }
        long pingIntS = options.ofEachPeer("ping-int", 10).max().orElse(0);
        if (pingIntS > 5) {
            all.add(advice(
                    false, "DRBD may notice a cut link only after more than " + pingIntS + " s", "set ping-int 5"));
        }
        if (options.ofEachPeer("ping-timeout", 5).anyMatch(tenths -> tenths <= 5)) {
            all.add(advice(false, "DRBD drops a busy peer that does not answer within 0.5 s", "set ping-timeout 30"));
        }
        if (!options.has("on-no-data-accessible suspend-io")) {
            // With a replica of its own, a host lacks data only while that replica has failed or is being resynced.
            all.add(advice(
                    !hasOwn(),
                    "guests get I/O errors as soon as their host reaches no current replica",
                    "set on-no-data-accessible suspend-io"));
        }
        if (!options.has("on-suspended-primary-outdated force-secondary")) {
            all.add(advice(
                    false,
                    "a suspended Primary cannot rejoin after its VM has moved",
                    "set on-suspended-primary-outdated force-secondary"));
        }
        return all;
    }

    private static Disks.Advice advice(boolean isSerious, String text, String remedy) {
        return new Disks.Advice(isSerious, text, remedy);
    }
}
