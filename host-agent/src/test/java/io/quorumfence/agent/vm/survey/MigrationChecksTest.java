package io.quorumfence.agent.vm.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MigrationChecksTest {

    private static final VmId VM = new VmId(new UUID(1, 1));

    private Optional<String> answer = Optional.empty();
    private int asked;
    private int second;
    private final MigrationChecks checks = new MigrationChecks(
            vm -> {
                asked++;
                return answer;
            },
            Runnable::run);

    private void run(int seconds, String hardware, boolean answers) {
        for (int i = 0; i < seconds; i++) {
            checks.renew(Map.of(VM, hardware), vm -> answers, TimeUnit.SECONDS.toNanos(second++));
        }
    }

    @Test
    void asksAnUnchangedVmRarelyAndAChangedOneAtOnce() {
        run(86_400, "a", true);
        assertThat(asked).isLessThan(15);

        answer = Optional.of("no");
        run(1, "b", true);
        assertThat(checks.refusals()).singleElement().asString().contains("refuses to migrate it: no");
    }

    @Test
    void dropsARefusalWithinMinutesOfItsEnd() {
        answer = Optional.of("no");
        run(86_400, "a", true);
        answer = Optional.empty();
        run(300, "a", true);

        assertThat(checks.refusals()).isEmpty();
    }

    @Test
    void asksNoQemuWhoseStorageDoesNotAnswer() {
        run(100, "a", false);

        assertThat(asked).isZero();
    }

    @Test
    void hungQemusKeepFewWorkers() {
        List<Runnable> waiting = new ArrayList<>();
        MigrationChecks hung = new MigrationChecks(vm -> answer, waiting::add);
        Map<VmId, Integer> all =
                IntStream.range(0, 90).boxed().collect(Collectors.toMap(n -> new VmId(new UUID(1, n)), n -> n));

        IntStream.range(0, 100).forEach(n -> hung.renew(all, vm -> true, TimeUnit.SECONDS.toNanos(n)));

        assertThat(waiting).hasSize(3);
    }
}
