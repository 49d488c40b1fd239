package io.quorumfence.agent.admin.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.admin.doctor.HostReport;
import io.quorumfence.agent.admin.setup.AgentView.MachineState;
import io.quorumfence.agent.admin.setup.AgentView.Standing;
import io.quorumfence.agent.host.ProgramRun;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.model.Version;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.util.OpenSSHPrivateKeyUtil;
import org.bouncycastle.crypto.util.OpenSSHPublicKeyUtil;

/**
 * Hosts as directories, on which the real scripts run with imitated programs. After each script it checks that the
 * agents, as they run and as they would start, could form one cell.
 */
final class FakeCell implements RemoteShell {
    private static final Pattern PATH_OR_TEXT =
            Pattern.compile("(?s)printf %s '.*?' >\"\\$part\"|(?<![\\w.}])/(?=(etc|run|var|srv|proc|usr)/)");
    private static final Pattern MEMBER = Pattern.compile("qf-agent cell member (\\S*) '(.*)'");
    private static final String PROGRAMS = """
            cd
            ip() { for n in 1 2 3 4 5 6; do echo "1: lo inet 127.0.0.$n/8"; done; }
            timeout() {
                [ "$4" != virsh ] || [ ! -e ~/defined-vms ] || cat ~/defined-vms
                [ "$4" != head ]
            }
            chown() { :; }
            stat() { if [ "$2" = %U ]; then [ ! -e "$3" ] || echo quorumfence; else command stat "$@"; fi; }
            chmod() { :; }
            mkdir() { [ -d "$2" ] || command mkdir "$@"; }
            sync() { :; }
            sleep() { :; }
            has_failed() { grep -qs 'port: 9999' ~/etc/quorumfence/coordinator.yaml; }
            journalctl() { echo cannot listen; }
            systemctl() {
                for unit; do :; done
                case $* in
                is-active*) [ -e ~/$unit ] ;;
                is-failed*) has_failed ;;
                'enable --now'* | restart*) : >~/$unit ;;
                'disable --now'* | stop*) rm -f ~/$unit ;;
                esac
            }
            agent() {
                case $* in
                --version) cat ~/version ;;
                'cell report') cat ~/report ;;
                'cell restart') : >~/quorumfence-agent ;;
                'cell pending') echo reload ;;
                'cell link-speeds'*) tr ' ' '\\n' <~/link-speeds ;;
                doctor*) cat ~/doctor ;;
                esac
            }
            alias qf-agent=agent
            coordinator() { for last; do :; done; ! grep unknownKey "$last" >&2; }
            qf() {
                case $1$2 in
                tokencreate)
                    echo "$3 $5 sha256:$(printf secret-$$ | sha256sum | cut -c1-64) now" >>"$7"
                    echo secret-$$ ;;
                tokenrevoke) sed -i "s/^$3 [a-z]* \\([^ ]*\\).*/# revoked \\1 $3/" "$5" ;;
                cloudstack*) return 1 ;;
                status--coordinator) ! has_failed || return 69 ;;
                esac
            }
            """;

    /** Thrown in place of a script once {@link #budget} is used up. */
    static final class Interrupted extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** What an agent has read: its file, and its MAC keys with the writing one first. */
    private record Loaded(String text, List<String> keys, String trusted, String certificate, String sshKey) {}

    final Map<String, Standing> record = new LinkedHashMap<>();
    final Map<String, MachineState> down = new HashMap<>();
    final Map<String, Integer> vms = new HashMap<>();
    final Map<String, String> packages = new HashMap<>();
    final Set<String> tooOld = new HashSet<>();
    final Set<String> oldProcess = new HashSet<>();
    final Set<String> behind = new HashSet<>();
    final List<String> restarts = new ArrayList<>();
    final List<String> said = new ArrayList<>();
    final CellKeys keys;
    /** Hosts that have missed a new authority, and cannot talk to the others until they have it. */
    final Set<String> cutOff = new HashSet<>();

    int budget = Integer.MAX_VALUE;

    /** Whether the last host that is up reports that no other renews its lease. */
    boolean isAloneWithoutMajority;
    /** As after the loss of all storages. */
    boolean hasNobodyJoined;
    /** Of every host, in Mbit/s for each plane. */
    String linkSpeeds = "";

    private final Path directory;
    private final Map<String, Loaded> loaded = new HashMap<>();
    private String storageKey = "";

    // By text, because the checks after each script read the same files for every pair of agents.
    private final Map<String, List<X509Certificate>> parsedCertificates = new HashMap<>();
    private final Map<String, Settings> parsedSettings = new HashMap<>();

    FakeCell(Path directory, String text) throws IOException {
        this(directory, text, "");
    }

    FakeCell(Path directory, String text, String linkSpeeds) throws IOException {
        this.linkSpeeds = linkSpeeds;
        this.directory = directory;
        keys = new CellKeys(directory.resolve("keys"));
        CellFile file = parse("cell.yaml", text);
        file.hosts().forEach(host -> record.put(host.id().value(), Standing.MEMBER));
        new CellInit(file, keys, this, new Steps(false, said::add, question -> true)).run();
        storageKey = Files.readString(keys.shared("mac.key"));
        restarts.clear();
    }

    /** A copy of a new cell, which is much quicker than setting one up. */
    FakeCell(Path directory, FakeCell model) throws IOException {
        this.directory = directory;
        keys = new CellKeys(directory.resolve("keys"));
        try (Stream<Path> files = Files.walk(model.directory)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, directory.resolve(model.directory.relativize(file)));
            }
        }
        record.putAll(model.record);
        loaded.putAll(model.loaded);
        storageKey = model.storageKey;
    }

    /** The text of a cell file with these hosts. */
    static String hosts(Integer... numbers) {
        return Stream.of(numbers)
                .map("  - {host: h%1$d, address: 127.0.0.%1$d}\n"::formatted)
                .collect(Collectors.joining("", "cell: c1\nstorages: [/dev/q]\nhosts:\n", ""));
    }

    boolean apply(String text, ApplyOptions options, boolean dryRun) throws IOException {
        said.clear();
        return new CellApply(parse("cell.yaml", text), keys, this, new Steps(dryRun, said::add, question -> true))
                .run(options, new ApplyReport());
    }

    Path file(String host, String name) {
        return directory.resolve(host).resolve("etc/quorumfence").resolve(name);
    }

    Settings settings(String host, String name) throws IOException {
        return Settings.parse(Files.readString(file(host, name))).orElseThrow();
    }

    boolean runs(String host, String service) {
        return Files.exists(directory.resolve(host).resolve("quorumfence-" + service));
    }

    @Override
    public synchronized String run(CellFile.Host host, String script) {
        String name = host.id().value();
        if (down.containsKey(name)) {
            throw StartException.unavailable(name + ": no route to host");
        }
        boolean onlyAsks = script.startsWith("echo \"port") || script.endsWith("--check --config $config.new\n");
        if (!onlyAsks && budget-- <= 0) {
            throw new Interrupted();
        }
        try {
            Path root = prepared(name);
            String local = PATH_OR_TEXT
                    .matcher(script.replace("/usr/libexec/quorumfence/qf-coordinator-java", "coordinator")
                            .replace("command -v qf-agent", "true"))
                    .replaceAll(found -> Matcher.quoteReplacement(found.group(1) == null ? found.group() : root + "/"));
            ProgramRun run =
                    ProgramRun.of(List.of("env", "HOME=" + root, "sh", "-e"), PROGRAMS + local, Duration.ofMinutes(1));
            if (run.code() != 0) {
                throw StartException.unavailable(name + ": " + run.complaint());
            }
            follow(name, script);
            return run.out().replace(root.toString(), "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path prepared(String name) throws IOException {
        Path root = directory.resolve(name);
        if (!Files.exists(root.resolve("doctor"))) {
            Files.createDirectories(root.resolve("run"));
            Files.createDirectories(root.resolve("etc/quorumfence"));
            Files.writeString(
                    Files.createDirectories(root.resolve("etc/ssh")).resolve("ssh_host_ed25519_key.pub"),
                    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExampleExampleExampleExampleExampleExampl" + name.charAt(1));
            Files.writeString(root.resolve("doctor"), Json.encode(List.of(new HostReport(name, List.of(), Map.of()))));
        }
        Files.writeString(root.resolve("report"), Json.encode(report(name)) + "\n");
        Files.writeString(root.resolve("version"), "Quorumfence " + packages.getOrDefault(name, Version.NUMBER) + "\n");
        Files.writeString(root.resolve("link-speeds"), linkSpeeds);
        return root;
    }

    private AgentReport report(String name) throws IOException {
        List<AgentView.Member> members = record.entrySet().stream()
                .map(entry -> new AgentView.Member(
                        entry.getKey(),
                        entry.getValue(),
                        down.getOrDefault(
                                entry.getKey(),
                                loaded.containsKey(entry.getKey()) ? MachineState.LIVING : MachineState.OFF),
                        vms.getOrDefault(entry.getKey(), 0)))
                .toList();
        Loaded running = loaded.get(name);
        return new AgentReport(
                running != null && !oldProcess.contains(name),
                running != null && running.text.equals(Files.readString(file(name, "agent.yaml"))),
                vms.containsKey(name),
                behind.contains(name),
                running == null
                        ? null
                        : new AgentView(
                                !hasNobodyJoined,
                                record.size() - down.size() > 1 || !isAloneWithoutMajority,
                                false,
                                false,
                                List.of(),
                                1,
                                members),
                packages.containsKey(name) ? null : List.copyOf(tooOld));
    }

    /** What the agents and the cell record do upon a script. */
    private void follow(String name, String script) throws IOException {
        if (!runs(name, "agent")) {
            loaded.remove(name);
        } else if (!loaded.containsKey(name) || script.contains("cell restart") || script.contains("cell pending")) {
            assertThat(record.get(name)).as("an agent starts on " + name).isNotIn(null, Standing.REMOVED);
            loaded.put(name, load(name));
            record.put(name, Standing.MEMBER);
            restarts.add(name);
        }
        Matcher member = MEMBER.matcher(script);
        if (member.find()) {
            Standing added = loaded.containsKey(member.group(2)) ? Standing.MEMBER : Standing.EXPECTED;
            record.put(member.group(2), member.group(1).isEmpty() ? added : Standing.REMOVED);
        }
        List<Loaded> all = new ArrayList<>();
        for (String host : loaded.keySet()) {
            if (record.get(host) != Standing.REMOVED && !down.containsKey(host) && !cutOff.contains(host)) {
                all.addAll(List.of(loaded.get(host), load(host)));
            }
        }
        if (script.contains("record rekey")) {
            storageKey = Objects.requireNonNull(loaded.get(name)).keys.get(0);
            assertThat(all).allMatch(agent -> agent.keys.get(0).equals(storageKey), "writes with the new key");
        }
        all.forEach(agent -> requireOneCell(agent, all));
        if (loaded.containsKey(name) && record.get(name) != Standing.REMOVED) {
            for (Loaded agent : all) {
                assertThat(read(name, SshKeySteps.AUTHORIZED))
                        .as("every agent can fence " + name)
                        .contains(publicHalf(agent.sshKey));
            }
        }
    }

    static String publicHalf(String key) throws IOException {
        var secret = (Ed25519PrivateKeyParameters) OpenSSHPrivateKeyUtil.parsePrivateKeyBlob(
                Base64.getMimeDecoder().decode(key.replaceAll("-----.*", "")));
        return Base64.getEncoder().encodeToString(OpenSSHPublicKeyUtil.encodePublicKey(secret.generatePublicKey()));
    }

    String read(String host, String name) throws IOException {
        return Files.readString(file(host, name));
    }

    /** Gives a host a new system with another ssh host key. */
    void erase(String host) throws IOException {
        Files.move(directory.resolve(host), directory.resolve(host + ".erased"));
        loaded.remove(host);
        Path key = prepared(host).resolve("etc/ssh/ssh_host_ed25519_key.pub");
        Files.writeString(key, Files.readString(key).replace("ExampleExample", "AnotherExample"));
    }

    private void requireOneCell(Loaded agent, List<Loaded> all) {
        assertThat(agent.keys).doesNotHaveDuplicates();
        for (Loaded other : all) {
            assertThat(certificatesIn(agent.trusted))
                    .as("each trusts the others")
                    .extracting(X509Certificate::getSubjectX500Principal)
                    .contains(certificatesIn(other.certificate).get(0).getIssuerX500Principal());
        }
        assertThat(all).allMatch(other -> agent.keys.contains(other.keys.get(0)), "each reads what the others write");
        assertThat(storageKey.isEmpty() || agent.keys.contains(storageKey))
                .as("it reads the storages")
                .isTrue();
        List<Settings> members = settingsIn(agent.text).list("members");
        assertThat(members.stream().map(SurveyedCell::nameOf))
                .startsWith(record.keySet().toArray(String[]::new));
        assertThat(members)
                .filteredOn(entry -> entry.text("removed").equals("on"))
                .allMatch(entry -> record.get(SurveyedCell.nameOf(entry)) == Standing.REMOVED, "has left the record");
    }

    private List<X509Certificate> certificatesIn(String pem) {
        return parsedCertificates.computeIfAbsent(pem, KeyState::certificates);
    }

    private Settings settingsIn(String text) {
        return parsedSettings.computeIfAbsent(text, key -> Settings.parse(key).orElseThrow());
    }

    private Loaded load(String name) throws IOException {
        String text = Files.readString(file(name, "agent.yaml"));
        Settings agent = settingsIn(text);
        List<?> accepted = (List<?>) agent.get(MacKeySteps.ACCEPTED).orElse(List.of());
        List<String> keys = new ArrayList<>();
        for (Object path : Stream.concat(Stream.of(agent.text(MacKeySteps.WRITING)), accepted.stream())
                .toList()) {
            keys.add(Files.readString(file(name, path.toString().replace(GeneratedFiles.ETC, ""))));
        }
        return new Loaded(text, keys, read(name, "tls/ca.pem"), read(name, "tls/host.pem"), read(name, "ssh.key"));
    }

    static final ApplyOptions PLAIN = new ApplyOptions(false, false, false, Set.of(), Set.of(), false, false);

    static CellFile parse(String name, String text) {
        return CellFile.parse(name, new CellText(text, "", name));
    }
}
