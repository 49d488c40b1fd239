package io.quorumfence.agent.recovery.migration;

import io.quorumfence.agent.recovery.host.Handover.Source;
import io.quorumfence.agent.recovery.host.Hypervisor;
import io.quorumfence.agent.recovery.host.domain.DomainEnds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the state of a migration's source from libvirt's files, which waits neither for libvirt nor for qemu. libvirt
 * saves each phase before it enters it. Its call returns only when qemu has exited, 200 ms or more later.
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
