package io.quorumfence.agent.vm.migration;

import io.quorumfence.agent.vm.host.domain.DomainEnds;
import io.quorumfence.agent.vm.host.port.Handover.Source;
import io.quorumfence.agent.vm.host.port.Hypervisor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells from libvirt's files whether a migration has left its source, which decides whether the paused copy on the
 * destination is resumed or killed. Reading them waits neither for libvirt nor for qemu. libvirt saves each phase
 * before it enters it. Its call returns only when qemu has exited, 200 ms or more later.
 */
record SourceCopy(Path root, String name, long domainId) {

    private static final Pattern JOB = Pattern.compile("\n  <job [^>]*async='migration out'(?: phase='(\\w+)')?");
    private static final Pattern HELD = Pattern.compile("<domstatus state='paused' reason='(migration|api error)'");
    private static final Pattern ID = Pattern.compile("\n  <domain [^>]*id='(\\d+)'");

    Source read() throws IOException {
        String status;
        try {
            status = Files.readString(root.resolve("run/libvirt/qemu/" + name + ".xml"));
        } catch (NoSuchFileException e) {
            Optional<Hypervisor.End> end = new DomainEnds(root, name).end(Optional.empty(), DomainEnds.Asker.UNKNOWN);
            return end.equals(Optional.of(Hypervisor.End.MIGRATED)) ? Source.CONFIRMED : Source.OTHER;
        }
        Matcher id = ID.matcher(status);
        if (!id.find() || Long.parseLong(id.group(1)) != domainId) {
            return Source.OTHER;
        }
        Matcher job = JOB.matcher(status);
        if (job.find()) {
            return "confirm3".equals(job.group(1)) ? Source.CONFIRMED : Source.MIGRATING;
        }
        return HELD.matcher(status).find() ? Source.HELD : Source.OTHER;
    }
}
