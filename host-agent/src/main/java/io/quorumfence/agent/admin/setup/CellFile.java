package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.daemon.StartConfig;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.ConfigException;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.receiver.ReceiverSection;
import io.quorumfence.wire.Layout;
import io.quorumfence.yaml.Dialect;
import io.quorumfence.yaml.RecoverySection;
import io.quorumfence.yaml.YamlSection;
import io.quorumfence.yaml.YamlValue;
import io.quorumfence.yaml.YamlValue.Mapping;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The short description of a cell that an operator writes; see docs/reference/setup.md.
 *
 * @param storages entries of agent.yaml
 * @param capacity hosts that the storages have room for
 * @param port of the coordinators
 * @param recovery the cell's section of that name in coordinator.yaml
 * @param agent further keys of agent.yaml
 * @param coordinators as the file names them, or else its first two hosts; see {@link #coordinatorsAmong}
 */
public record CellFile(
        CellId cell,
        List<Host> hosts,
        List<Map<String, ?>> storages,
        int capacity,
        List<Host> coordinators,
        int port,
        Map<String, ?> recovery,
        Map<String, ?> agent,
        Options options) {
    private static final Dialect DIALECT = new Dialect(
            Map.of(
                    "members",
                    "hosts",
                    "notifications",
                    "receivers",
                    "nodes",
                    "hosts",
                    "name",
                    "cell",
                    "profile",
                    "agent.profile",
                    "watchdog",
                    "agent.watchdog"),
            false);
    static final List<String> GENERATED = List.of("cell", "host", "mode", "planes", "members", "storages", "security");
    private static final int SPARE_PLACES = 8;

    /** Each coordinator polls every agent, and a cell rarely loses more than four hosts before one is back. */
    private static final int COORDINATORS_MAX = 5;

    /**
     * The keys that a running cell needs.
     *
     * @param mode shadow or enforce; empty to leave each host as it is
     * @param agents further keys of single hosts' agent.yaml
     * @param removed the login of each host that is marked as removed
     * @param coordinator further keys of coordinator.yaml
     */
    public record Options(
            Optional<String> mode,
            boolean namesCoordinators,
            Map<HostId, Map<String, ?>> agents,
            Map<HostId, String> removed,
            Map<String, ?> coordinator,
            CellText text) {}

    /**
     * One host.
     *
     * @param login a destination for ssh
     * @param addresses by plane, in the order of the file
     */
    public record Host(HostId id, String login, Map<String, String> addresses) {}

    /** Reads the file and checks the agent.yaml that follows from it, or throws a {@link StartException}. */
    public static CellFile read(Path path) {
        try {
            return parse(String.valueOf(path.getFileName()), CellText.read(path));
        } catch (IOException e) {
            throw StartException.unreadable("cannot read " + Causes.ofFile(path, e), e);
        }
    }

    static CellFile parse(String name, CellText text) {
        try {
            CellFile file = YamlSection.read(name, text.text(), DIALECT, top -> all(top, text));
            file.hosts.stream()
                    .filter(host -> host.equals(file.hosts.get(0)) || file.options.agents.containsKey(host.id))
                    .forEach(host -> StartConfig.checkMembers(new GeneratedFiles(file).agentConfig(host)));
            return file;
        } catch (IllegalArgumentException | StartException e) {
            throw new StartException(name + ": " + e.getMessage(), e);
        }
    }

    public Host host(String name) {
        return named(hosts, name);
    }

    /** The further keys of one host's agent.yaml. */
    Settings agentOf(Host host) {
        return Settings.of(agent).under(options.agents.getOrDefault(host.id, Map.of()));
    }

    /**
     * The hosts that should run a coordinator. Unless the file names them, they are those that have one and further
     * ones that have the package, up to five and at least two.
     */
    List<Host> coordinatorsAmong(Predicate<Host> hasOne, Predicate<Host> hasPackage) {
        if (options.namesCoordinators) {
            return coordinators;
        }
        long existing = hosts.stream().filter(hasOne).count();
        List<Host> able = Stream.concat(
                        hosts.stream().filter(hasOne), hosts.stream().filter(hasPackage))
                .distinct()
                .limit(Math.max(existing, COORDINATORS_MAX))
                .toList();
        List<Host> chosen = Stream.concat(able.stream(), coordinators.stream())
                .distinct()
                .limit(Math.max(able.size(), existing > 0 ? 0 : coordinators.size()))
                .toList();
        return hosts.stream().filter(chosen::contains).toList();
    }

    CellFile withCoordinators(List<Host> chosen) {
        return new CellFile(cell, hosts, storages, capacity, chosen, port, recovery, agent, options);
    }

    CellFile withRecovery(Map<String, ?> section) {
        return new CellFile(cell, hosts, storages, capacity, coordinators, port, section, agent, options);
    }

    CellFile withAgent(Map<String, ?> keys) {
        return new CellFile(cell, hosts, storages, capacity, coordinators, port, recovery, keys, options);
    }

    CellFile withAgentKey(Host host, String key, String value) {
        Map<HostId, Map<String, ?>> agents = new HashMap<>(options.agents);
        agents.put(host.id, Settings.of(agents.get(host.id)).with(key, value).tree());
        Options next = new Options(
                options.mode, options.namesCoordinators, agents, options.removed, options.coordinator, options.text);
        return new CellFile(cell, hosts, storages, capacity, coordinators, port, recovery, agent, next);
    }

    /** With the keys that stand under {@code coordinator}. */
    Settings wholeRecovery() {
        return Settings.of(recovery)
                .under(Settings.of(options.coordinator.get("recovery")).tree());
    }

    CellFile withStorages(List<Map<String, ?>> entries) {
        return new CellFile(cell, hosts, entries, capacity, coordinators, port, recovery, agent, options);
    }

    /** Where the coordinators reach a host, and callers a coordinator: on the first plane. */
    String address(Host host) {
        return Objects.requireNonNull(host.addresses.get(planes().get(0)));
    }

    List<String> planes() {
        return List.copyOf(hosts.get(0).addresses.keySet());
    }

    private static Host named(List<Host> hosts, String name) {
        return hosts.stream()
                .filter(host -> host.id.value().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new ConfigException("'" + name + "' is not among the hosts of the cell file"));
    }

    private static CellFile all(YamlSection top, CellText text) {
        CellId cell = top.need("cell", CellId::new);
        Map<HostId, Map<String, ?>> agents = new HashMap<>();
        Map<HostId, String> removed = new HashMap<>();
        List<Host> hosts = top.list("hosts", s -> readHost(s, agents, removed)).stream()
                .flatMap(Optional::stream)
                .toList();
        List<Host> coordinators = top.has("coordinators")
                ? top.texts("coordinators", name -> named(hosts, name))
                : hosts.stream().limit(2).toList();
        if (coordinators.isEmpty()) {
            throw top.wrong(hosts.isEmpty() ? "hosts" : "coordinators", "must name at least one host");
        }
        List<Map<String, ?>> storages = new ArrayList<>();
        for (YamlValue storage : top.array("storages")) {
            storages.add(storage("s" + (storages.size() + 1), storage));
        }
        return new CellFile(
                cell,
                hosts,
                EtcdEntry.completed(storages, hosts),
                top.number(
                        "capacity",
                        Math.max(Layout.CAPACITY_DEFAULT, hosts.size() + SPARE_PLACES),
                        hosts.size(),
                        Layout.CAPACITY_MAX),
                coordinators.stream().distinct().toList(),
                top.number("coordinatorPort", 8080, 1024, 65_535),
                top.in("recovery", RecoverySection::keys),
                top.in("agent", CellFile::readAgent),
                new Options(
                        top.choice("mode", new TreeMap<>(Map.of("enforce", "enforce", "shadow", "shadow"))),
                        top.has("coordinators"),
                        agents,
                        removed,
                        withReceivers(top.in("coordinator", CellFile::readCoordinator), top),
                        text));
    }

    private static Map<String, ?> withReceivers(Map<String, ?> coordinator, YamlSection top) {
        return ReceiverSection.read(top).isEmpty()
                ? coordinator
                : Settings.of(coordinator)
                        .with(
                                ReceiverSection.KEY,
                                top.array(ReceiverSection.KEY).stream()
                                        .map(YamlValue::plain)
                                        .toList())
                        .tree();
    }

    /** Empty for a removed host. */
    private static Optional<Host> readHost(
            YamlSection s, Map<HostId, Map<String, ?>> agents, Map<HostId, String> removed) {
        HostId id = s.need("host", HostId::new);
        if (id.value().startsWith("coordinator")) {
            throw s.wrong("host", "must not begin with 'coordinator', which marks a coordinator's certificate");
        }
        String login = s.text("login", "root@" + id);
        if (s.flag("removed", false)) {
            s.unread();
            removed.put(id, login);
            return Optional.empty();
        }
        Map<String, ?> agent = s.in("agent", CellFile::readAgent);
        if (!agent.isEmpty()) {
            agents.put(id, agent);
        }
        Map<String, String> addresses = s.text("address")
                .map(address -> Map.of("management", address))
                .orElseGet(() -> s.map("addresses", plane -> plane));
        return Optional.of(new Host(id, login, addresses));
    }

    /** A mount point, a device or the word etcd stands for a whole entry. */
    private static Map<String, ?> storage(String id, YamlValue value) {
        Map<String, @Nullable Object> entry = new LinkedHashMap<>(Map.of("id", id));
        if (value instanceof Mapping mapping) {
            entry.putAll(mapping.plain());
        } else if ("etcd".equals(value.plain())) {
            entry.put("kind", "etcd");
        } else if (!(value.plain() instanceof String path) || !path.startsWith("/")) {
            throw new ConfigException("storages, line " + value.line()
                    + ": must be the absolute path of a mount point or a device, etcd, or a mapping");
        } else if (path.startsWith("/dev/")) {
            entry.put("path", path);
        } else {
            entry.put("path", Path.of(path, "quorumfence.cell").toString());
            entry.put("mount", Path.of(path).toString());
        }
        return entry;
    }

    private static Map<String, ?> readAgent(YamlSection s) {
        Mapping agent = s.unread();
        for (String key : GENERATED) {
            if (agent.entries().containsKey(key)) {
                throw s.wrong(
                        key,
                        key.equals("mode")
                                ? "belongs at the top of the cell file"
                                : "qf cell init sets this itself; leave it out");
            }
        }
        return agent.plain();
    }

    /** The coordinator on each host checks these keys before they are put in force. */
    private static Map<String, ?> readCoordinator(YamlSection s) {
        Mapping coordinator = s.unread();
        for (String key : List.of("cells", "cell", "agents")) {
            if (coordinator.entries().containsKey(key)) {
                throw s.wrong(key, "follows from cell and hosts; leave it out");
            }
        }
        if (coordinator.entries().containsKey(ReceiverSection.KEY)) {
            throw s.wrong(ReceiverSection.KEY, "belongs at the top of the cell file");
        }
        if (Settings.of(coordinator.plain()).get("listen.port").isPresent()) {
            throw s.wrong("listen.port", "is coordinatorPort at the top of the cell file");
        }
        return coordinator.plain();
    }
}
