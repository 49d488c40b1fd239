package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.host.Parallel;
import io.quorumfence.agent.host.ProgramRun;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.model.HostId;
import io.quorumfence.yaml.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Gathers what the hosts of a cell can tell into one zip file, for a bug report. Blocks; used once. */
public final class ReportArchive {
    private static final Duration PART_LIMIT = Duration.ofSeconds(45);
    private static final int TIMED_OUT = 124;

    private final Function<Duration, RemoteShell> shells;
    private final long endNs;
    private final List<String> missing = new ArrayList<>();

    /** @param shells gives a shell that ends each script within a limit */
    public ReportArchive(Function<Duration, RemoteShell> shells, Duration limit) {
        this.shells = shells;
        endNs = System.nanoTime() + limit.toNanos();
    }

    /** For the hosts of the applied cell file, or else for this machine alone. Returns what is missing. */
    public List<String> write(Path file) throws IOException {
        String self = ownName();
        List<CellFile.Host> hosts;
        try {
            hosts = StoredCellFile.local().file().hosts();
        } catch (StartException e) {
            missing.add("other hosts: this machine has no readable cell file; run qf report as root, or name the file");
            hosts = List.of(new CellFile.Host(new HostId(self), "", Map.of()));
        }
        return write(file, hosts, self);
    }

    /** For the hosts of a cell file. Returns what is missing. */
    public List<String> write(Path file, CellFile cell) throws IOException {
        return write(file, cell.hosts(), "");
    }

    /** @param self the host that needs no ssh */
    List<String> write(Path file, List<CellFile.Host> hosts, String self) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Channels.newOutputStream(Files.newByteChannel(
                file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))))) {
            Parallel.map(
                            hosts,
                            host -> new Visit(
                                            host,
                                            host.id().value().equals(self) ? ReportArchive::localShell : shells,
                                            zip)
                                    .gather())
                    .forEach(missing::addAll);
            add(zip, "missing.txt", missing.stream().map(line -> line + "\n").collect(Collectors.joining()));
        }
        return List.copyOf(missing);
    }

    private static String ownName() {
        try {
            return new HostId(setting(TextFile.read(Path.of(GeneratedFiles.AGENT)), "host", "localhost")).value();
        } catch (IOException | IllegalArgumentException e) {
            return "localhost";
        }
    }

    private static String setting(String yaml, String key, String otherwise) {
        return Settings.parse(yaml)
                .flatMap(all -> all.get(key))
                .map(String::valueOf)
                .orElse(otherwise);
    }

    static RemoteShell localShell(Duration limit) {
        return (host, script) -> {
            ProgramRun run = ProgramRun.of(List.of("sh", "-es"), "PATH=$PATH:/usr/sbin:/sbin\n" + script, limit);
            if (run.code() != 0) {
                throw StartException.unavailable(run.complaint());
            }
            return run.out();
        };
    }

    private synchronized void add(ZipOutputStream zip, String name, String text) {
        try {
            zip.putNextEntry(new ZipEntry("qf-report/" + name));
            zip.write(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Duration nextLimit() {
        long leftMs = TimeUnit.NANOSECONDS.toMillis(endNs - System.nanoTime());
        if (leftMs <= 0) {
            throw StartException.unavailable("the time was up; raise --timeout");
        }
        return Duration.ofMillis(Math.min(leftMs, PART_LIMIT.toMillis()));
    }

    /** The work on one host. */
    private final class Visit {
        private final CellFile.Host host;
        private final Function<Duration, RemoteShell> shell;
        private final ZipOutputStream zip;
        private final Redaction redaction = new Redaction();
        private final List<String> gaps = new ArrayList<>();

        Visit(CellFile.Host host, Function<Duration, RemoteShell> shell, ZipOutputStream zip) {
            this.host = host;
            this.shell = shell;
            this.zip = zip;
        }

        /** The configurations come first, because they say what is secret in the rest. Returns what is missing. */
        List<String> gather() {
            try {
                String agent = read(GeneratedFiles.AGENT);
                String coordinator = read(GeneratedFiles.COORDINATOR);
                configuration("agent.yaml", agent);
                configuration("coordinator.yaml", coordinator);
                configuration(
                        "cell.yaml", AppliedFile.parse(read(AppliedFile.PATH)).text());
                ReportPart.OF_HOST.forEach(this::run);
                if (agent.isEmpty()) {
                    lacks("agent.yaml", "the host has none");
                } else {
                    ReportPart.ofAgent(setting(agent, "journal", "/var/lib/quorumfence/journal"))
                            .forEach(this::run);
                }
                if (!coordinator.isEmpty()) {
                    ReportPart.OF_COORDINATOR.forEach(this::run);
                }
            } catch (StartException e) {
                lacks("*", String.valueOf(e.getMessage()));
            }
            return gaps;
        }

        private String read(String path) {
            return shell.apply(nextLimit()).read(host, path);
        }

        private void configuration(String file, String yaml) {
            if (!yaml.isEmpty()) {
                redaction
                        .configuration(yaml)
                        .ifPresentOrElse(
                                text -> keep(file, text),
                                () -> lacks(file, "it is not valid YAML, so its secrets cannot be removed"));
            }
        }

        private void run(ReportPart part) {
            try {
                Duration limit = nextLimit();
                String out = shell.apply(limit.plusSeconds(5)).run(host, part.script(redaction.secretFiles(), limit));
                if (out.getBytes(StandardCharsets.UTF_8).length >= ReportPart.BYTES_MAX) {
                    // The cut line may have lost the words that mark a secret.
                    out = "(earlier lines are left out)" + out.substring(out.indexOf('\n'));
                }
                String last = lastLine(out);
                if (!last.matches("\\d{1,3}")) {
                    throw StartException.unavailable("awk failed on the host");
                }
                int code = Integer.parseInt(last);
                String text = out.substring(0, out.lastIndexOf(last)).stripTrailing() + "\n";
                keep(part.file() + (code > part.codeMax() ? ".failed" : ""), text);
                if (code > part.codeMax()) {
                    lacks(
                            part.file(),
                            code == TIMED_OUT
                                    ? "no answer in time"
                                    : "exit code " + code + ": " + lastLine(redaction.text(text)));
                }
            } catch (StartException e) {
                lacks(part.file(), String.valueOf(e.getMessage()));
            }
        }

        private static String lastLine(String text) {
            String lines = text.stripTrailing();
            return lines.substring(lines.lastIndexOf('\n') + 1);
        }

        private void keep(String file, String text) {
            add(zip, host.id() + "/" + file, redaction.text(text));
        }

        private void lacks(String file, String why) {
            gaps.add(host.id() + "/" + file + ": " + redaction.text(why.replace(host.id() + ": ssh", "ssh")));
        }
    }
}
