package io.quorumfence.agent.storage.redundancy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.Redundancy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a host reports between the answers of its storages. */
class RedundancyWatchTest {
    private static final Redundancy YES = Redundancy.of("Ceph", 1, "", null);
    private static final Redundancy ASKING = Redundancy.unknown("Ceph", "");

    private long nowNs;
    private boolean isHere = true;
    private Callable<Optional<Redundancy>> question = () -> Optional.of(YES);
    private final HostedStorage storage = new HostedStorage("Ceph", () -> isHere, () -> question.call());
    private final RedundancyWatch watch = new RedundancyWatch(List.of(storage), () -> nowNs);

    @Test
    void aStorageThatIsNotHereIsNotAsked() {
        watch.ask(storage);
        isHere = false;
        question = () -> {
            throw new AssertionError("asked");
        };
        watch.ask(storage);
        assertThat(watch.latest()).isEmpty();
    }

    @Test
    void theAnswerIsUnknownUntilTheFirstComesAndWhenItIsOld() {
        List<Redundancy> meanwhile = new ArrayList<>();
        question = () -> {
            meanwhile.addAll(watch.latest());
            return Optional.of(YES);
        };
        watch.ask(storage);
        assertThat(meanwhile).containsExactly(ASKING);
        assertThat(watch.latest()).containsExactly(YES);
        nowNs += TimeUnit.SECONDS.toNanos(31);
        assertThat(watch.latest()).containsExactly(ASKING);
    }

    @Test
    void aFailureWithdrawsTheAnswerAtOnceAndIsNamedWhenItRepeats() {
        watch.ask(storage);
        question = () -> {
            throw new IOException("may not ask");
        };
        watch.ask(storage);
        assertThat(watch.latest()).containsExactly(ASKING);
        watch.ask(storage);
        assertThat(watch.latest()).containsExactly(Redundancy.unknown("Ceph", "may not ask"));
    }

    @Test
    void findsCephsDaemonsFromPackagesAndInContainers(@TempDir Path root) throws IOException {
        List<String> commands = List.of(
                "ceph-osd -f --cluster ceph --id 3 --setuser ceph",
                "ceph-osd -n osd.12 -f --setuser ceph --default-log-to-file=false",
                "ceph-mon --fsid=1 --id=a --foreground",
                "ceph-mgr -i kvm1",
                "podman-init -- /usr/bin/ceph-osd -n osd.7");
        for (int i = 0; i < commands.size(); i++) {
            Path process = Files.createDirectories(root.resolve("proc/1" + i));
            Files.writeString(process.resolve("comm"), commands.get(i).split(" ", 2)[0] + "\n");
            Files.writeString(process.resolve("cmdline"), commands.get(i).replace(' ', '\0') + "\0");
        }
        assertThat(new CephDaemons(root).find()).isEmpty();
        Files.createDirectories(root.resolve("var/lib/ceph"));
        assertThat(new CephDaemons(root).find()).containsExactly("mon.a", "osd.12", "osd.3");
    }
}
