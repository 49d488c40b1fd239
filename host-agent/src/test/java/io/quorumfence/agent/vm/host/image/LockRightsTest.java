package io.quorumfence.agent.vm.host.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.disk.RbdLock;
import io.quorumfence.agent.disk.core.DiskSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LockRightsTest {
    private final Map<String, RbdLock.Right> answers = new HashMap<>();
    private final List<String> tested = new ArrayList<>();
    private long nowNs;
    private final LockRights rights = new LockRights(
            lock -> {
                tested.add(lock.image());
                return answers.getOrDefault(lock.image(), RbdLock.Right.ALLOWED);
            },
            Runnable::run,
            () -> nowNs);

    private List<String> warnings(String image, String user) {
        return rights.warnings(List.of(new RbdLock(image, new DiskSource.Ceph(List.of(), "", user, "", ""))));
    }

    @Test
    void oneTestServesAllImagesOfAUserWithTheRight() {
        IntStream.range(0, 90)
                .forEach(n -> assertThat(warnings("vms/" + n, "libvirt")).isEmpty());
        assertThat(tested).hasSize(1);
    }

    @Test
    void warnsOnlyOfImagesWithALockAndUntilTheRightIsGiven() {
        answers.putAll(Map.of("vms/plain", RbdLock.Right.NOT_NEEDED, "vms/a", RbdLock.Right.DENIED));
        assertThat(warnings("vms/plain", "old")).isEmpty();
        assertThat(warnings("vms/a", "old"))
                .singleElement()
                .asString()
                .contains("ceph auth caps client.old mon 'profile rbd'");
        answers.put("vms/a", RbdLock.Right.UNKNOWN);
        nowNs += TimeUnit.MINUTES.toNanos(1);
        assertThat(warnings("vms/a", "old")).hasSize(1);
        answers.clear();
        nowNs += TimeUnit.MINUTES.toNanos(1);
        assertThat(warnings("vms/a", "old")).isEmpty();
    }

    @Test
    void aStrangeNameDoesNotEnterTheCommand() {
        answers.put("$(x)/a", RbdLock.Right.DENIED);
        assertThat(warnings("$(x)/a", "a; b"))
                .singleElement()
                .asString()
                .contains("caps USER mon 'profile rbd' osd 'profile rbd pool=POOL'");
    }
}
