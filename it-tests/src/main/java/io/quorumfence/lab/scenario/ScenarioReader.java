package io.quorumfence.lab.scenario;

import io.quorumfence.config.Profile;
import io.quorumfence.lab.ground.Lab;
import io.quorumfence.lab.ground.LabPlan;
import io.quorumfence.lab.ground.LabPlan.Storage;
import io.quorumfence.lab.ground.Labs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Reads a scenario's folder. Whatever it does not understand it refuses, with file and line. */
final class ScenarioReader {
    private static final List<String> PROFILES = List.of("fast", "normal", "patient");
    private static final List<String> TIERS = List.of("ci", "extended", "nightly");
    private static final String HERE = "{here}";

    private final Map<String, Integer> verbCount = new HashMap<>();
    private final Set<String> stepNames = new LinkedHashSet<>();

    private final int storageCount;
    private boolean namesOwnFiles;

    private ScenarioReader(int storageCount) {
        this.storageCount = storageCount;
    }

    static Scenario read(Path folder) {
        return read(folder, 0);
    }

    /**
     * @param storageCount quorum storages instead of the scenario's own; 0 leaves them
     */
    static Scenario read(Path folder, int storageCount) {
        ScenarioReader reader = new ScenarioReader(storageCount);
        return reader.read(folder, Yaml.read(folder.resolve("scenario.yaml"), reader::fillInFolder));
    }

    private String fillInFolder(String text) {
        namesOwnFiles = text.contains(HERE);
        return text.replace(HERE, Lab.OFFERED);
    }

    private Scenario read(Path folder, Yaml file) {
        Keys keys = file.keys("the scenario");
        String tier = keys.oneOf("tier", TIERS, "ci");
        int hostCount = keys.number("hosts", 3);
        List<String> hosts =
                IntStream.rangeClosed(1, hostCount).mapToObj(i -> "h" + i).toList();
        List<Storage> written =
                keys.find("storages").map(ScenarioReader::storages).orElse(LabPlan.directories(1));
        List<Storage> storages = storageCount > 0 ? LabPlan.directories(storageCount) : written;
        int coordinators = keys.number("coordinators", 1);
        VmList listed = new VmList(keys, hosts, folder);
        Map<String, String> vms = listed.hosts();
        List<String> running = vms.keySet().stream().toList();
        Cast cast = new Cast(hosts, storages.stream().map(Storage::id).toList(), vms, coordinators);
        LabPlan plan = new LabPlan(
                Labs.freshId(),
                hostCount,
                storages,
                Profile.valueOf(keys.oneOf("profile", PROFILES, "fast").toUpperCase(Locale.ROOT)),
                keys.find("settings").map(ScenarioReader::settings).orElse(Map.of()),
                keys.find("host-settings")
                        .map(value -> hostSettings(value, cast))
                        .orElse(Map.of()),
                coordinators,
                running,
                keys.oneOf("watchdog-action", List.of("cycle", "off"), "cycle"),
                keys.duration("boot-delay", Duration.ofSeconds(1)),
                keys.flag("agents", true),
                keys.number("newcomers", 0));
        LabPlan whole = plan.with(recovery(keys), options(keys), listed.uuids(), release(keys, "version"));
        List<Step> steps = keys.need("steps").items().stream()
                .map(item -> step(item, cast))
                .toList();
        Yaml expected = keys.need("expect");
        List<Check> checks = Expectations.read(expected, cast);
        keys.end();
        vms.values().removeIf(host -> host.equals("nobody"));
        Promise promise = promise(expected);
        return new Scenario(
                folder.toAbsolutePath().normalize().getFileName().toString(),
                folder,
                tier,
                whole,
                vms,
                listed.idle(),
                namesOwnFiles,
                steps,
                checks,
                Expectations.expectedViolations(expected),
                promise.step(),
                promise.budgetMs());
    }

    private static Map<String, Object> recovery(Keys scenario) {
        if (scenario.find("recovery").filter(Yaml::isMap).isPresent()) {
            Map<String, Object> section = new TreeMap<>();
            scenario.need("recovery").keys("recovery").all().forEach((key, value) -> section.put(key, value.plain()));
            return section;
        }
        String mode = scenario.oneOf("recovery", List.of("off", "manual", "restart"), "off");
        return mode.equals("off") ? Map.of() : Map.of("mode", mode);
    }

    private static Set<LabPlan.Option> options(Keys scenario) {
        Set<LabPlan.Option> options = EnumSet.noneOf(LabPlan.Option.class);
        String disks = scenario.oneOf("vm-disks", List.of("file", "rbd", "rbd-locked", "nfs"), "file");
        if (!disks.equals("file")) {
            options.add(disks.equals("nfs") ? LabPlan.Option.NFS_DISKS : LabPlan.Option.RBD_DISKS);
        }
        if (disks.equals("rbd-locked")) {
            options.add(LabPlan.Option.RBD_LOCKS);
        }
        if (scenario.oneOf("ceph", List.of("outside", "hosts"), "outside").equals("hosts")) {
            if (scenario.number("hosts", 3) < 3) {
                throw scenario.need("ceph").wrong("Ceph on the hosts needs at least three hosts");
            }
            options.add(LabPlan.Option.CEPH_ON_HOSTS);
        }
        for (Yaml step : scenario.need("steps").items()) {
            Map.of("dirty-memory", LabPlan.Option.BUSY_GUESTS, "zstack", LabPlan.Option.ZSTACK)
                    .forEach((verb, option) -> {
                        if (step.plain() instanceof Map<?, ?> keys && keys.containsKey(verb)) {
                            options.add(option);
                        }
                    });
        }
        if (scenario.oneOf("storage-format", List.of("1", "2"), "2").equals("1")) {
            options.add(LabPlan.Option.FORMAT_1);
        }
        return options;
    }

    /** The commit of the release that a key names; empty for this build. */
    static Optional<String> release(Keys keys, String key) {
        List<String> versions = new ArrayList<>(List.of("current"));
        versions.addAll(LabPlan.RELEASES);
        return Optional.of(keys.oneOf(key, versions, "current")).filter(LabPlan.RELEASES::contains);
    }

    private static List<Storage> storages(Yaml value) {
        if (!value.isList()) {
            return LabPlan.directories(value.number());
        }
        List<Storage> storages = new ArrayList<>();
        for (Yaml item : value.items()) {
            Keys keys = item.keys("a storage", "id");
            String kind = keys.oneOf("kind", List.of("directory", "block", "rados", "etcd"), "directory");
            storages.add(new Storage(keys.text("id"), Storage.Kind.valueOf(kind.toUpperCase(Locale.ROOT))));
            keys.end();
        }
        return storages;
    }

    private static Map<String, Object> settings(Yaml value) {
        Map<String, Object> settings = new LinkedHashMap<>();
        value.keys("settings").all().forEach((key, setting) -> settings.put(key, setting.plain()));
        return settings;
    }

    private static Map<String, Map<String, Object>> hostSettings(Yaml value, Cast cast) {
        Map<String, Map<String, Object>> all = new LinkedHashMap<>();
        value.keys("host-settings").all().forEach((host, settings) -> {
            if (!cast.hosts().contains(host)) {
                throw settings.wrong("no host '" + host + "'; the scenario has " + cast.hosts());
            }
            all.put(host, settings(settings));
        });
        return all;
    }

    private Step step(Yaml item, Cast cast) {
        Keys keys = item.keys("a step");
        Optional<Duration> at = keys.find("at").map(Yaml::duration);
        boolean background = keys.flag("background", false);
        boolean mayFail = keys.flag("may-fail", false);
        Optional<String> as = keys.find("as").map(Yaml::text);
        Optional<Yaml> together = keys.find("together");
        List<String> verbs = keys.rest();
        if (together.isPresent() ? !verbs.isEmpty() : verbs.size() != 1) {
            throw item.wrong("a step has exactly one verb, this one has " + verbs);
        }
        if (together.isPresent()) {
            List<Step> inner =
                    together.get().items().stream().map(one -> step(one, cast)).toList();
            Action all = ScenarioPlay.together(inner);
            return new Step(named("together", as), "together", List.of(), item.line(), at, background, mayFail, all);
        }
        String verb = verbs.get(0);
        Yaml value = keys.need(verb);
        Action action = Verbs.read(verb, item, value, cast);
        String text = verb + ": " + value.flow().replaceAll("\\s*\\n\\s*", " | ");
        return new Step(named(verb, as), text, cast.namedIn(value), item.line(), at, background, mayFail, action);
    }

    private String named(String verb, Optional<String> as) {
        int number = verbCount.merge(verb, 1, Integer::sum);
        String name = as.orElse(number == 1 ? verb : verb + "-" + number);
        stepNames.add(name);
        return name;
    }

    /** What {@code within} of the final decision promises. */
    private record Promise(String step, long budgetMs) {}

    private Promise promise(Yaml expected) {
        Keys keys = expected.keys("expect");
        boolean allowed = keys.texts("decision", List.of()).equals(List.of("ALLOW"));
        Optional<Keys> within = keys.find("within").map(value -> value.keys("within"));
        if (within.isEmpty()) {
            return new Promise("", 0);
        }
        Yaml of = within.get().need("of");
        if (!stepNames.contains(of.text())) {
            throw of.wrong("no step is named '" + of.text() + "'; there are " + stepNames);
        }
        long budgetMs = Slack.limitOf(within.get()).toMillis();
        return new Promise(of.text(), allowed ? budgetMs : 0);
    }
}
