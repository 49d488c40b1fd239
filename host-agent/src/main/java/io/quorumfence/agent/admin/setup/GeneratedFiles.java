package io.quorumfence.agent.admin.setup;

import io.netty.util.NetUtil;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.config.AgentConfigFile;
import io.quorumfence.agent.config.AgentProperties;
import io.quorumfence.agent.fencing.local.KeeperSpec;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.config.Reaction;
import io.quorumfence.receiver.ReceiverSection;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;

/** The configuration files that follow from a cell file. Pure. */
record GeneratedFiles(CellFile cell) {
    static final String ETC = "/etc/quorumfence/";
    static final String AGENT = ETC + "agent.yaml";

    /** A host's agent.yaml until all hosts see the formatted storages. No agent runs on it, so it may be replaced. */
    static final String DRAFT = AGENT + ".draft";

    static final String COORDINATOR = ETC + "coordinator.yaml";
    static final String TOKENS = ETC + "tokens";
    static final String CA = ETC + "tls/ca.pem";

    /** Marks the first line of a generated file. */
    static final String EXAMPLES = "All keys: /usr/share/doc/quorumfence-";

    /** Keys under {@code coordinator} that belong to the cell's entry in coordinator.yaml. */
    private static final List<String> OF_CELL = List.of("siblings", "recovery", "cloudstack", ReceiverSection.KEY);

    AgentConfig agentConfig() {
        return agentConfig(cell.hosts().get(0));
    }

    /** As a host's agent will read it, but for SSH fencing and agent.properties, which the hosts provide. */
    AgentConfig agentConfig(CellFile.Host host) {
        return parse(
                "as agent.yaml",
                dump("agent", agentSettings(host, List.of(), true).tree()));
    }

    static AgentConfig parse(String name, String text) {
        return AgentConfigFile.parse(name, text, named -> AgentProperties.none())
                .config();
    }

    /** For a new cell, which begins with the hook off whatever its file says. */
    String agent(CellFile.Host self, List<HostSurvey> surveys) {
        return dump(
                "agent",
                agentSettings(self, surveys, true).with("hook.mode", "off").tree());
    }

    /** @param movesVms whether VMs should move off lost disks where the cell file's own settings allow it */
    Settings agentSettings(CellFile.Host self, List<HostSurvey> surveys, boolean movesVms) {
        return settings(self, surveys, movesVms && mayMoveVms(self));
    }

    /** Not if the cell's own settings conflict with it, or agent.properties may. */
    private boolean mayMoveVms(CellFile.Host self) {
        Settings given = cell.agentOf(self);
        try {
            parse("as agent.yaml", dump("agent", settings(self, List.of(), true).tree()));
            return !List.of("", Reaction.FREEZE_OR_STOP).contains(given.text("selfFence.action"))
                    || given.get("agentProperties").isEmpty();
        } catch (StartException e) {
            return false;
        }
    }

    private Settings settings(CellFile.Host self, List<HostSurvey> surveys, boolean movesVms) {
        Map<String, Object> yaml = new LinkedHashMap<>();
        yaml.put("cell", cell.cell().value());
        yaml.put("host", self.id().value());
        yaml.put("mode", "shadow");
        yaml.put("hook", Map.of("mode", "off"));
        yaml.put("watchdog", Map.of("kind", "device"));
        if (movesVms) {
            yaml.put("selfFence", Map.of("scope", "lost-storage"));
        }
        yaml.put("planes", cell.planes());
        yaml.put(
                "members",
                cell.hosts().stream().map(host -> member(host, surveys)).toList());
        yaml.put("storages", cell.storages());
        yaml.put("security", new TreeMap<>(Map.of("macKeyFile", ETC + "mac.key", "tls", tls("host"))));
        yaml.put("ssh", Map.of("keyFile", ETC + "ssh.key"));
        return new Settings(yaml).under(cell.agentOf(self).tree());
    }

    static Map<String, Object> member(CellFile.Host host, List<HostSurvey> surveys) {
        Map<String, Object> member =
                new LinkedHashMap<>(Map.of("host", host.id().value()));
        member.put("addresses", host.addresses());
        surveys.stream()
                .filter(survey -> survey.host().equals(host))
                .forEach(survey -> member.put(
                        "ssh",
                        new TreeMap<>(Map.of(
                                "user",
                                "quorumfence-fence",
                                "port",
                                survey.sshPort(),
                                "addresses",
                                List.copyOf(host.addresses().values()),
                                "hostKey",
                                survey.hostKey()))));
        return member;
    }

    String coordinator() {
        return dump("coordinator", coordinatorSettings().tree());
    }

    String coordinatorDraft() {
        return draft(coordinatorSettings());
    }

    /** A coordinator.yaml to check before the host has its tokens. */
    static String draft(Settings coordinator) {
        return dump("coordinator", coordinator.with("access.tokens", null).tree());
    }

    Settings coordinatorSettings() {
        int agentPort = agentConfig().ports().http();
        Map<String, Object> entry =
                new LinkedHashMap<>(Map.of("cell", cell.cell().value()));
        entry.put(
                "agents",
                cell.hosts().stream().map(host -> agentEntry(host, agentPort)).toList());
        if (!cell.recovery().isEmpty()) {
            entry.put("recovery", cell.recovery());
        }
        Settings given = Settings.of(cell.options().coordinator());
        if (given.get(ReceiverSection.KEY).isPresent()) {
            given = given.withList(ReceiverSection.KEY, ReceiverFile.withCopies(cell));
        }
        Settings own = new Settings(entry);
        for (String key : OF_CELL) {
            own = own.under(Settings.NONE.taking(key, given).tree());
            given = given.with(key, null);
        }
        Map<String, String> identity = tls("coordinator");
        identity.remove("ca");
        String any = cell.coordinators().get(0).addresses().values().stream().anyMatch(address -> address.contains(":"))
                ? "::"
                : "0.0.0.0";
        Map<String, Object> yaml = new LinkedHashMap<>();
        yaml.put("listen", new TreeMap<>(Map.of("address", any, "port", cell.port())));
        yaml.put("access", new TreeMap<>(Map.of("tls", identity, "tokens", TOKENS)));
        yaml.put("cells", List.of(own.tree()));
        yaml.put("security", Map.of("tls", tls("coordinator")));
        return new Settings(yaml).under(given.tree());
    }

    private Map<String, Object> agentEntry(CellFile.Host host, int port) {
        Map<String, Object> entry = new LinkedHashMap<>(Map.of("host", host.id().value()));
        entry.put("url", url(host, port));
        if (host.addresses().size() > 1) {
            entry.put(
                    "aliases",
                    cell.planes().stream().skip(1).map(host.addresses()::get).toList());
        }
        return entry;
    }

    String url(CellFile.Host host, int port) {
        return "https://" + NetUtil.toSocketAddressString(cell.address(host), port);
    }

    static List<String> keeperCommand(AgentConfig config) {
        KeeperSpec keeper = new KeeperSpec(
                Path.of("/usr/libexec/quorumfence/qf-keeper"),
                config.run().resolve("keeper"),
                config.cell().watchdog(),
                config.watchdogPath().orElse(Path.of("/dev/null")),
                config.cell().deadlines().watchdog());
        return keeper.command().stream()
                .filter(word -> !word.equals("--daemon"))
                .toList();
    }

    /** The packaged unit knows only the default device and timeout. */
    static String keeperUnit(AgentConfig config) {
        String command =
                keeperCommand(config).stream().map(GeneratedFiles::unitWord).collect(Collectors.joining(" "));
        return """
                # qf cell apply keeps this in step with watchdog and deadlines.watchdog in agent.yaml.
                [Service]
                ExecStartPre=/bin/mkdir -p -m 0700 %s
                ExecStart=
                ExecStart=%s
                """.formatted(unitWord(config.run().toString()), command);
    }

    private static String unitWord(String word) {
        if (!word.matches("[\\w/.:+-]+")) {
            throw new StartException("'" + word + "' goes into a systemd unit; use a path without spaces or signs");
        }
        return word;
    }

    static Map<String, String> tls(String name) {
        return new TreeMap<>(
                Map.of("ca", CA, "certificate", ETC + "tls/" + name + ".pem", "key", ETC + "tls/" + name + ".key"));
    }

    static String dump(String program, Map<String, Object> yaml) {
        return "# Written from the cell file; see qf cell apply. " + EXAMPLES + program + "/examples/" + program
                + ".yaml\n" + yaml(yaml);
    }

    static String yaml(Map<String, Object> tree) {
        DumperOptions options = new DumperOptions();
        options.setSplitLines(false);
        options.setIndicatorIndent(2);
        options.setIndentWithIndicator(true);
        // YAML has read an unquoted off as false. Every release takes off both as that word and as a flag.
        Representer words = new Representer(options) {
            {
                representers.put(Boolean.class, flag -> representScalar(Tag.BOOL, (Boolean) flag ? "true" : "off"));
            }
        };
        return new Yaml(words, options).dump(tree);
    }
}
