package io.quorumfence.coordinator.config;

import io.quorumfence.cause.Causes;
import io.quorumfence.config.DurationText;
import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.cell.AgentAddress;
import io.quorumfence.coordinator.cell.AgentLimits;
import io.quorumfence.coordinator.cell.TlsFiles;
import io.quorumfence.coordinator.cell.core.GatePolicy;
import io.quorumfence.coordinator.cell.core.GatePolicy.Throttle;
import io.quorumfence.coordinator.config.CoordinatorConfig.Listen;
import io.quorumfence.coordinator.config.CoordinatorConfig.Polling;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.receiver.Receiver;
import io.quorumfence.receiver.ReceiverSection;
import io.quorumfence.yaml.Dialect;
import io.quorumfence.yaml.RecoverySection;
import io.quorumfence.yaml.TextFile;
import io.quorumfence.yaml.YamlSection;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Reads {@code coordinator.yaml}. Any fault is one line: file, key, what is wrong, what would be right. */
public final class ConfigReader {
    private static final int DEFAULT_AGENT_PORT = 7443;
    private static final Dialect DIALECT = new Dialect(Map.of(), true);
    private static final Map<String, Boolean> SIBLINGS = new TreeMap<>(Map.of("optional", false, "required", true));

    // The optional sections of the cells, filled while the cells are read.
    private final Set<CellId> siblingsRequired = new LinkedHashSet<>();
    private final Map<CellId, RecoverySettings> recovery = new LinkedHashMap<>();
    private final Map<CellId, CloudStackSettings> cloudStack = new LinkedHashMap<>();
    private final Map<CellId, List<Receiver>> receivers = new LinkedHashMap<>();

    private ConfigReader() {}

    public static CoordinatorConfig read(Path path) {
        String file = String.valueOf(path.getFileName());
        try {
            return YamlSection.read(file, TextFile.read(path), DIALECT, new ConfigReader()::all);
        } catch (IllegalArgumentException e) {
            throw new ConfigFault(file + ": " + e.getMessage());
        } catch (IOException e) {
            throw new ConfigFault(
                    "cannot read " + (Files.exists(path) ? Causes.ofFile(path, e) : path + ": there is no such file"));
        }
    }

    private CoordinatorConfig all(YamlSection top) {
        return new CoordinatorConfig(
                top.in("listen", ConfigReader::listen),
                cells(top),
                siblingsRequired,
                top.in("security", ConfigReader::tls),
                top.in("history", ConfigReader::history),
                top.in("permit", ConfigReader::permitTtl),
                top.in("throttle", ConfigReader::throttle),
                top.in("polling", section -> polling(section, !recovery.isEmpty() || !cloudStack.isEmpty())),
                top.in("timeouts", ConfigReader::limits),
                top.in("access", AccessSection::read),
                recovery,
                cloudStack,
                receivers);
    }

    private static Listen listen(YamlSection section) {
        return new Listen(section.text("address").orElse("127.0.0.1"), section.number("port", 8080, 0, 65_535));
    }

    private Map<CellId, List<AgentAddress>> cells(YamlSection top) {
        Map<CellId, List<AgentAddress>> cells = new LinkedHashMap<>();
        top.list("cells", section -> {
            CellId cell = section.need("cell", CellId::new);
            if (cells.put(cell, agents(cell, section)) != null) {
                throw section.wrong("cell", "'" + cell + "' is listed twice");
            }
            if (section.choice("siblings", false, SIBLINGS)) {
                siblingsRequired.add(cell);
            }
            section.in("recovery", RecoverySection::read).ifPresent(settings -> recovery.put(cell, settings));
            CloudStackSettings.read(section, recovery.get(cell)).ifPresent(settings -> cloudStack.put(cell, settings));
            Optional.of(ReceiverSection.read(section))
                    .filter(list -> !list.isEmpty())
                    .ifPresent(list -> receivers.put(cell, list));
            return cell;
        });
        if (cells.isEmpty()) {
            throw top.wrong("cells", "must be a list with at least one item");
        }
        return cells;
    }

    private static List<AgentAddress> agents(CellId cell, YamlSection section) {
        Set<HostId> hosts = new LinkedHashSet<>();
        List<AgentAddress> agents = section.list("agents", agent -> {
            AgentAddress address = agent(cell, agent);
            if (!hosts.add(address.host())) {
                throw agent.wrong("host", "'" + address.host() + "' is listed twice in cell " + cell);
            }
            return address;
        });
        if (agents.isEmpty()) {
            throw section.wrong("agents", "must be a list with at least one item");
        }
        agents.forEach(agent -> checkAliases(agent, agents, section));
        return List.copyOf(agents);
    }

    private static void checkAliases(AgentAddress agent, List<AgentAddress> all, YamlSection section) {
        for (String alias : agent.aliases()) {
            for (AgentAddress other : all) {
                if (!other.equals(agent) && other.isNamed(alias)) {
                    throw section.wrong(
                            "agents",
                            "alias '" + alias + "' of host " + agent.host() + " also names host " + other.host());
                }
            }
        }
    }

    private static AgentAddress agent(CellId cell, YamlSection section) {
        HostId host = section.need("host", HostId::new);
        String url = section.needText("url");
        try {
            URI uri = new URI(url);
            boolean plain = (uri.getRawPath() == null || uri.getRawPath().length() <= 1)
                    && uri.getRawQuery() == null
                    && uri.getRawUserInfo() == null;
            if ("https".equals(uri.getScheme()) && uri.getHost() != null && plain) {
                String address = uri.getHost().replaceAll("[\\[\\]]", "");
                return new AgentAddress(
                        cell,
                        host,
                        address,
                        uri.getPort() < 0 ? DEFAULT_AGENT_PORT : uri.getPort(),
                        section.has("aliases") ? section.texts("aliases", String::strip) : List.of());
            }
        } catch (URISyntaxException e) {
            // Falls through: the line below says what would be right.
        }
        throw section.wrong("url", "must be https://ADDRESS:PORT and nothing more, not '" + url + "'");
    }

    private static TlsFiles tls(YamlSection security) {
        TlsFiles files = security.in(
                "tls", tls -> new TlsFiles(readable(tls, "ca"), readable(tls, "certificate"), readable(tls, "key")));
        TlsCheck.of(files);
        return files;
    }

    static Path readable(YamlSection section, String key) {
        Path path = Path.of(section.needText(key));
        if (!Files.isReadable(path) || Files.isDirectory(path)) {
            throw section.wrong(key, "names " + path + ", which is not a readable file");
        }
        return path;
    }

    private static Path history(YamlSection section) {
        return Path.of(section.text("path").orElse("/var/lib/quorumfence/coordinator/history.db"));
    }

    private static Duration permitTtl(YamlSection section) {
        return section.duration("ttl", Duration.ofMinutes(2), Duration.ofSeconds(5), Duration.ofMinutes(60));
    }

    private static Throttle throttle(YamlSection section) {
        Throttle standard = GatePolicy.standard().throttle();
        Duration wait = Duration.ofNanos(standard.waitMaxNs());
        return new Throttle(
                section.number("perDestination", standard.perDestination(), 0, 10_000),
                section.number("perCell", standard.perCell(), 0, 10_000),
                section.duration("wait", wait, Duration.ofSeconds(10), Duration.ofMinutes(720))
                        .toNanos());
    }

    private static Polling polling(YamlSection section, boolean recovers) {
        Duration rest = section.duration("rest", Duration.ofSeconds(1), Duration.ofMillis(100), Duration.ofSeconds(30));
        Duration busy = section.duration("busy", Duration.ofMillis(100), Duration.ofMillis(20), Duration.ofSeconds(1));
        if (busy.compareTo(rest) > 0) {
            throw section.wrong(
                    "busy",
                    DurationText.of(busy) + " must not be longer than polling.rest (" + DurationText.of(rest) + ")");
        }
        // The planner takes a host whose status is older than 3 s for unfit.
        if (recovers && rest.compareTo(Duration.ofSeconds(2)) > 0) {
            throw section.wrong(
                    "rest", "must be at most 2s while a cell has recovery or cloudstack, not " + DurationText.of(rest));
        }
        return new Polling(rest, busy);
    }

    private static AgentLimits limits(YamlSection section) {
        AgentLimits standard = AgentLimits.standard();
        Duration min = Duration.ofMillis(100);
        Duration max = Duration.ofSeconds(10);
        return new AgentLimits(
                section.duration("status", Duration.ofMillis(standard.statusMs()), min, Duration.ofSeconds(2))
                        .toMillis(),
                section.duration("absence", Duration.ofMillis(standard.absenceMs()), min, max)
                        .toMillis(),
                section.duration("permit", Duration.ofMillis(standard.permitMs()), min, max)
                        .toMillis(),
                standard.callsMax());
    }
}
