package io.quorumfence.lab.scenario;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.cell.RecoveryWatch;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.lab.ground.Coordinators;
import io.quorumfence.lab.ground.Durations;
import io.quorumfence.lab.ground.LabException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Steps for scenarios with automatic recovery. */
final class RecoveryVerbs {
    /** Takes the lock by which a qemu says that it shares no write access: F_OFD_SETLK on byte 201. */
    private static final String LOCK =
            "open(F, '+<', $ARGV[0]) or die $!; my $range = pack('ssx4qqix4', 0, 0, 201, 1, 0);"
                    + " fcntl(F, 37, $range) or die $!; exit if fork; close STDOUT; close STDERR; sleep $ARGV[1]";

    private RecoveryVerbs() {}

    static void addTo(Map<String, Verb> verbs) {
        verbs.put("qf", RecoveryVerbs::qf);
        verbs.put("await-recovery", RecoveryVerbs::awaitRecovery);
        verbs.put("lock-disk", RecoveryVerbs::lockDisk);
        verbs.put("break-vm", RecoveryVerbs::breakVm);
        verbs.put("vm-metadata", RecoveryVerbs::metadata);
        verbs.put("stop-coordinator", (value, cast) -> coordinator(cast.coordinator(value), Coordinators::kill));
        verbs.put("start-coordinator", (value, cast) -> coordinator(cast.coordinator(value), Coordinators::start));
        verbs.put("link-coordinator", (value, cast) -> coordinator(cast.coordinator(value), Coordinators::link));
        verbs.put("same-history", RecoveryVerbs::sameHistory);
    }

    private static Action coordinator(int number, BiConsumer<Coordinators, Integer> action) {
        return (stage, step) -> {
            stage.cell().gate().excuse(number);
            action.accept(stage.cell().lab().coordinators(), number);
            return System.nanoTime();
        };
    }

    private static Action qf(Yaml value, Cast cast) {
        Keys keys = value.keys("qf", "say");
        String say = keys.text("say");
        int code = keys.number("ends", 0);
        int coordinator = keys.find("coordinator").map(cast::coordinator).orElse(1);
        Wanted wanted = Wanted.read(keys);
        keys.end();
        return (stage, step) -> {
            Command qf = stage.cell()
                    .lab()
                    .managementServer()
                    .qfOn(coordinator)
                    .with((Object[]) say.split(" ", -1))
                    .within(Duration.ofMinutes(3));
            Command.Output said = wanted.poll(qf::run, output -> output.code() == code);
            stage.cell().timeline().note("operator", "", "qf " + say, Wanted.text(said));
            wanted.insist("qf " + say, code, said);
            return System.nanoTime();
        };
    }

    private static Action sameHistory(Yaml value, Cast cast) {
        Keys keys = value.keys("same-history");
        String vm = cast.vm(keys.need("vm"));
        Map<String, Long> wanted = counted(keys.need("kinds").texts().stream());
        keys.end();
        return (stage, step) -> {
            LiveCell cell = stage.cell();
            Supplier<List<JsonNode>> stories =
                    () -> IntStream.rangeClosed(1, cell.lab().plan().coordinators())
                            .mapToObj(number -> cell.gate()
                                    .coordinator(number)
                                    .read("/v1/vms/" + cell.lab().plan().uuidOf(vm))
                                    .path("steps"))
                            .distinct()
                            .toList();
            BooleanSupplier isSo = () -> {
                List<JsonNode> told = stories.get();
                return told.size() == 1
                        && wanted.equals(counted(
                                told.get(0).findValuesAsText("kind").stream().filter(wanted::containsKey)));
            };
            if (!LiveCell.reached(isSo, Duration.ofSeconds(30))) {
                throw new LabException(
                        "wanted one history of " + vm + " with " + wanted + ", but found " + stories.get());
            }
            return System.nanoTime();
        };
    }

    private static Map<String, Long> counted(Stream<String> words) {
        return words.collect(Collectors.groupingBy(word -> word, Collectors.counting()));
    }

    private static Action awaitRecovery(Yaml value, Cast cast) {
        Keys keys = value.keys("await-recovery");
        List<String> vms = cast.vms(keys.need("vm"));
        Optional<List<String>> states = keys.find("is").map(Yaml::texts);
        Optional<List<String>> hosts = keys.find("on").map(cast::hosts);
        Wanted wanted = Wanted.read(keys);
        Duration within = keys.find("within").isPresent() ? wanted.within() : Duration.ofSeconds(45);
        keys.end();
        Predicate<JsonNode> right = shown ->
                states.stream().allMatch(any -> any.contains(shown.path("state").asText()))
                        && hosts.stream()
                                .allMatch(any -> any.contains(shown.path("host").asText()))
                        && wanted.isIn(shown.toString());
        return (stage, step) -> {
            long endNs = System.nanoTime() + within.toNanos();
            while (true) {
                Map<String, JsonNode> shown = RecoveryWatch.vms(stage.cell());
                String wrong = vms.stream()
                        .filter(vm ->
                                Optional.ofNullable(shown.get(vm)).filter(right).isEmpty())
                        .map(vm -> vm + " as " + shown.get(vm))
                        .collect(Collectors.joining(", "));
                if (wrong.isEmpty()) {
                    return System.nanoTime();
                }
                if (System.nanoTime() >= endNs) {
                    throw new LabException("after " + Durations.show(within) + " recovery shows " + wrong);
                }
                PowerVerbs.sleep(Duration.ofMillis(200));
            }
        };
    }

    private static Action lockDisk(Yaml value, Cast cast) {
        Keys keys = value.keys("lock-disk");
        String vm = cast.vm(keys.need("vm"));
        List<String> hosts = cast.hosts(keys.need("on"));
        long seconds = keys.need("for").duration().toSeconds();
        keys.end();
        return (stage, step) -> {
            hosts.forEach(host -> stage.cell()
                    .lab()
                    .box(host)
                    .inside("perl", "-e", LOCK, "/qf/vm/" + vm + ".raw", seconds)
                    .check("cannot lock the disk of " + vm + " on " + host));
            return System.nanoTime();
        };
    }

    /** libvirt cannot open the VM's log there, a fault that placement does not see. */
    private static Action breakVm(Yaml value, Cast cast) {
        Keys keys = value.keys("break-vm");
        String log = "/var/log/libvirt/qemu/" + cast.vm(keys.need("vm")) + ".log";
        List<String> hosts = cast.hosts(keys.need("on"));
        keys.end();
        return (stage, step) -> {
            hosts.forEach(host -> stage.cell()
                    .lab()
                    .box(host)
                    .inside("sh", "-c", "rm -f \"$0\" && mkdir \"$0\"", log)
                    .check("cannot replace " + log + " on " + host));
            return System.nanoTime();
        };
    }

    private static Action metadata(Yaml value, Cast cast) {
        Keys keys = value.keys("vm-metadata");
        String vm = cast.vm(keys.need("vm"));
        String host = cast.host(keys.need("on"));
        String policy = "<policy " + keys.text("policy") + "/>";
        keys.end();
        return (stage, step) -> {
            stage.cell()
                    .lab()
                    .box(host)
                    .inside(
                            "virsh",
                            "-c",
                            "qemu:///system",
                            "metadata",
                            vm,
                            "urn:quorumfence:recovery:1",
                            "--live",
                            "--key",
                            "qfr",
                            "--set",
                            policy)
                    .check("cannot set the metadata of " + vm);
            return System.nanoTime();
        };
    }
}
