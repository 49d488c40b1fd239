package io.quorumfence.agent.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.event.JournalEvent;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

class EventSentenceTest {
    private static final HostId H1 = new HostId("h1");
    private static final VmId VM = new VmId(new UUID(1, 1));
    private static final Incarnation THIRD = new Incarnation(3, new UUID(2, 2));
    private static final FenceToken CLAIM = new FenceToken(7);
    private static final Map<Class<?>, Object> SAMPLES = Map.ofEntries(
            Map.entry(HostId.class, H1),
            Map.entry(VmId.class, VM),
            Map.entry(Incarnation.class, THIRD),
            Map.entry(FenceToken.class, CLAIM),
            Map.entry(StorageId.class, new StorageId("s1")),
            Map.entry(Proof.class, new Proof(FencingMethod.TIME, ProofLevel.HOST_GONE, "silent")),
            Map.entry(
                    Permit.class,
                    new Permit(
                            9, "r", VM, H1, H1, THIRD, PermitStage.GRANTED, FencingMethod.TIME, Optional.of(CLAIM), 1)),
            Map.entry(List.class, List.of(VM)),
            Map.entry(String.class, "CLAIMED"),
            Map.entry(long.class, 2L),
            Map.entry(int.class, 50));

    @Test
    void everyEventReadsAsASentence() throws ReflectiveOperationException {
        assertThat(EventSentence.kinds()).containsExactlyInAnyOrder(JournalEvent.class.getPermittedSubclasses());
        for (Class<?> kind : JournalEvent.class.getPermittedSubclasses()) {
            for (boolean flags : List.of(true, false)) {
                assertThat(EventSentence.of(sample(kind, flags)).text())
                        .as(kind.getSimpleName())
                        .matches("[A-Zh][^\\[\\]{}=@]+")
                        .doesNotContain(kind.getSimpleName());
            }
        }
    }

    @Test
    void aVmThatSurvivesSelfFencingIsAnError() {
        assertThat(EventSentence.of(new JournalEvent.SelfFenceEnded(H1, 3, false, List.of(VM))))
                .isEqualTo(new EventSentence(Level.ERROR, "h1 could not stop VM " + VM + "."));
        assertThat(EventSentence.of(new JournalEvent.SelfFenceEnded(H1, 3, true, List.of())))
                .isEqualTo(new EventSentence(Level.WARN, "h1 has stopped all its protected VMs."));
    }

    @Test
    void decisionsAreTheSameInAnotherWordingButNotWithOtherFacts() {
        JournalEvent proven = proven(FencingMethod.TIME, "silent past T_takeover");

        assertThat(Wording.isSameDecision(proven, proven(FencingMethod.TIME, "silent past its deadline")))
                .isTrue();
        assertThat(Wording.isSameDecision(proven, proven(FencingMethod.POWER, "silent past T_takeover")))
                .isFalse();
        assertThat(Wording.isSameDecision(
                        new JournalEvent.StartRefused(VM, "permit-exists", "text"),
                        new JournalEvent.StartRefused(VM, "proof-void", "text")))
                .isFalse();
        assertThat(Wording.isSameDecision(proven, new JournalEvent.ClaimDecided(CLAIM, H1, THIRD)))
                .isFalse();
    }

    private static JournalEvent proven(FencingMethod method, String evidence) {
        return new JournalEvent.AbsenceProven(CLAIM, H1, THIRD, new Proof(method, ProofLevel.HOST_GONE, evidence));
    }

    private static JournalEvent sample(Class<?> kind, boolean flags) throws ReflectiveOperationException {
        Class<?>[] types = Stream.of(kind.getRecordComponents())
                .map(field -> field.getType())
                .toArray(Class<?>[]::new);
        Object[] values = Stream.of(types)
                .map(type -> type == boolean.class
                        ? (Object) flags
                        : type.isEnum() ? type.getEnumConstants()[0] : Objects.requireNonNull(SAMPLES.get(type)))
                .toArray();
        return (JournalEvent) kind.getConstructor(types).newInstance(values);
    }
}
