package io.quorumfence.lab.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.lab.ground.Command.Output;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class WantedTest {
    private static final Output RIGHT = new Output(0, "vda \n  new.raw\n", "");
    private static final List<Output> WRONG =
            List.of(new Output(1, "vda new.raw", ""), new Output(0, "vda", ""), new Output(0, "vda new.raw", " old"));

    private static Wanted wanted(String more) {
        return Wanted.read(Yaml.parse("x", "{mentions: [vda new.raw], lacks: old" + more + "}")
                .keys("a step"));
    }

    @Test
    void failsOnAnotherCodeAMissingTextOrAnUnwantedOne() {
        wanted("").insist("virsh", 0, RIGHT);
        for (Output said : WRONG) {
            assertThatThrownBy(() -> wanted("").insist("virsh", 0, said))
                    .hasMessageContaining("virsh should end with 0 and mention [vda new.raw] and not mention [old]");
        }
    }

    @Test
    void triesAgainOnlyWhenGivenTime() {
        Iterator<Output> outputs = List.of(WRONG.get(0), WRONG.get(1), RIGHT).iterator();
        assertThat(wanted("").poll(outputs::next, said -> said.code() == 0)).isEqualTo(WRONG.get(0));
        assertThat(wanted(", within: 60s").poll(outputs::next, said -> said.code() == 0))
                .isEqualTo(RIGHT);
    }
}
