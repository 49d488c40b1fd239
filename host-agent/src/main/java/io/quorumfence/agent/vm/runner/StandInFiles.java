package io.quorumfence.agent.vm.runner;

import io.quorumfence.agent.vm.core.AwayChanges;
import io.quorumfence.agent.vm.core.step.HostInput;
import io.quorumfence.agent.vm.host.port.WatchedFile;
import io.quorumfence.file.DurableFiles;
import io.quorumfence.model.HostId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Recovery's files in the run directory that the stand-in reads or writes (docs/internals/native.md). */
public record StandInFiles(Path run) {
    private static final String NO_WORD = "-";

    public void write(List<AwayChanges.Watched> vms) throws IOException {
        StringBuilder text = new StringBuilder();
        for (AwayChanges.Watched vm : vms) {
            text.append("VM %s %s\n".formatted(vm.ifSame().orElse(NO_WORD), vm.ifChanged()));
            for (WatchedFile file : vm.files()) {
                text.append("%s %s %s\n"
                        .formatted(
                                file.kind(),
                                Long.toUnsignedString(file.seen()),
                                file.path().replace('\n', ' ')));
            }
        }
        DurableFiles.rename(
                DurableFiles.write(run.resolve("watched-vms.new"), text.toString(), DurableFiles.PRIVATE),
                run.resolve("watched-vms"));
    }

    /** What the stand-ins of other hosts have reported in this boot while this host had no agent. */
    public List<HostInput.ChangesReported> reports() {
        return Stream.ofNullable(run.resolve("changed-vms").toFile().list())
                .flatMap(Stream::of)
                .map(name -> name.split("\\+", -1))
                .filter(parts -> parts.length == 2)
                .map(parts -> new HostInput.ChangesReported(new HostId(parts[0]), List.of(parts[1])))
                .toList();
    }
}
