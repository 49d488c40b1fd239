package io.quorumfence.agent.admin.cli;

import io.quorumfence.agent.admin.cli.record.RecordCommand;
import io.quorumfence.agent.journal.EventSentence;
import io.quorumfence.agent.journal.Replay;
import io.quorumfence.cause.Causes;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code replay}: prints the decisions of journals, each made again by the core of this version. */
@Command(
        name = "replay",
        exitCodeOnInvalidInput = RecordCommand.USAGE,
        description = "Feeds agents' journals into the decision core and compares what it decides.",
        footer = {"", "Exit codes: 0 the same decisions; 1 a difference; 64 usage; 69 nothing could be replayed."})
public final class ReplayCommand extends Subcommand {
    @Parameters(arity = "1..*", paramLabel = "JOURNAL", description = "the journal directory of an agent, or a file")
    private List<Path> journals = new ArrayList<>();

    @Option(names = "--json", description = "one JSON document per journal, each on one line")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        int worst = RecordCommand.FINE;
        for (Path journal : journals) {
            if (!Files.exists(journal)) {
                err().println("qf replay: there is no " + journal);
                return RecordCommand.USAGE;
            }
            try {
                worst = Math.max(worst, replay(journal));
            } catch (IllegalArgumentException e) {
                err().println("qf replay: " + journal + ": " + e.getMessage());
                worst = RecordCommand.UNAVAILABLE;
            } catch (IOException e) {
                err().println("qf replay: " + Causes.of(e));
                worst = RecordCommand.UNAVAILABLE;
            }
        }
        return worst;
    }

    private int replay(Path journal) throws IOException {
        JsonArray decisions = new JsonArray();
        Replay.Report report = Replay.of(journal, decision -> {
            if (json) {
                decisions.add(new JsonObject()
                        .put("t", decision.nowNs())
                        .put("event", decision.event().toString())
                        .put("text", EventSentence.of(decision.event()).text()));
            } else {
                out().printf(
                                "%16d  %-19s  %s%n",
                                decision.nowNs(),
                                decision.event().getClass().getSimpleName(),
                                EventSentence.of(decision.event()).text());
            }
        });
        out().println(json ? document(journal, report, decisions).encode() : lastLine(journal, report));
        if (report.difference().isPresent()) {
            return RecordCommand.FINDINGS;
        }
        return report.processes() == 0 ? RecordCommand.UNAVAILABLE : RecordCommand.FINE;
    }

    private static String lastLine(Path journal, Replay.Report report) {
        String verdict;
        if (report.difference().isPresent()) {
            verdict = "DIFFERENT  " + report.difference().get();
        } else if (report.processes() == 0) {
            verdict = "UNKNOWN  "
                    + report.end()
                            .filter(why -> why.contains("snapshot"))
                            .orElse("the journal has no start line and no snapshot: they were rotated away, an older "
                                    + "version wrote the journal, or another program has rewritten it");
        } else {
            verdict = "SAME" + report.end().map(why -> " until " + why).orElse("");
        }
        return verdict + "; " + journal + ": host " + report.host() + ", " + report.processes() + " processes, "
                + report.steps() + " steps, " + report.decisions() + " decisions, " + report.skipped()
                + " lines not replayed, " + report.gaps() + " gaps";
    }

    private static JsonObject document(Path journal, Replay.Report report, JsonArray decisions) {
        JsonObject document = new JsonObject()
                .put("journal", journal.toString())
                .put("host", report.host())
                .put("processes", report.processes())
                .put("steps", report.steps())
                .put("skipped", report.skipped())
                .put("gaps", report.gaps())
                .put("same", report.difference().isEmpty() && report.processes() > 0);
        report.difference().ifPresent(difference -> document.put("difference", difference));
        report.end().ifPresent(end -> document.put("end", end));
        return document.put("decisions", decisions);
    }
}
