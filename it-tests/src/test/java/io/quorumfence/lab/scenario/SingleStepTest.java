package io.quorumfence.lab.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.config.Profile;
import io.quorumfence.lab.ground.LabPlan;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SingleStepTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            power-off h1                             | power-off: h1
            power-off h1,h2                          | power-off: [h1, h2]
            stop-coordinator 1                       | stop-coordinator: 1
            lose-packets all percent=5               | lose-packets: {host: all, percent: 5}
            cut host=h1 planes=management,third      | cut: {host: h1, planes: [management, third]}
            kill-agent h2 keep-down=true             | kill-agent: {host: h2, keep-down: true}
            slow {host: h1, storage: s1, by: 1s}     | slow: {host: h1, storage: s1, by: 1s}
            """)
    void readsWordsAndYaml(String line, String step) {
        assertThat(read(line).text()).isEqualTo(step);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            power-of h1                              | unknown step 'power-of'
            power-off                                | power-off needs 'host'
            power-off h7                             | no host 'h7'; the lab has [h1, h2, h3]
            cut h1 management                        | 'management' is not KEY=VALUE
            cut h1 host=h2                           | 'host' is given twice
            lose-packets h1 percent=101              | percent is from 1 to 100
            delay-packets h1 by=10ms jitter=1s       | 'by' is at least 1ms, and 'jitter' at most as long
            slow h1 storage=s1 by=1s one-in=3        | 'one-in' needs 'tail'
            slow h1 storage=s1 by=1s tail=5ms        | 'one-in' is at least 1, and 'tail' at least as long
            unmount h1 storage=journal               | the journal is on the system disk
            restore-storage vm                       | only quorum storages have copies
            """)
    void namesWhatIsWrong(String line, String complaint) {
        assertThatThrownBy(() -> read(line))
                .isInstanceOf(ScenarioException.class)
                .hasMessageStartingWith(complaint);
    }

    private static SingleStep read(String line) {
        List<String> words = List.of(line.split(" ", -1));
        return new SingleStep(words.get(0), words.subList(1, words.size()), LabPlan.ordinary("x", 3, 3, Profile.FAST));
    }
}
