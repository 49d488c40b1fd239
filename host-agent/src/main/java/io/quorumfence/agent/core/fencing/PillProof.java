package io.quorumfence.agent.core.fencing;

import io.quorumfence.model.Beat;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.Rung;
import java.util.Optional;

/** The claimer's end of the poison pill: the suspect's own beat says that it has obeyed the claim. */
final class PillProof {
    private PillProof() {}

    /**
     * Whether the suspect's newest beat acknowledges this very claim. Good at every stage after the decision, and
     * without promises: a latched life renews with nobody, and its VMs are gone.
     */
    static boolean isProof(FencingState s, FenceWork work) {
        boolean claimed = work.token != null
                && work.stage.ordinal() >= FenceWork.Stage.MAILING.ordinal()
                && work.stage.ordinal() <= FenceWork.Stage.CLIMBING.ordinal();
        return claimed
                && newestBeat(s, work)
                        .flatMap(Beat::obeyed)
                        .filter(token -> token.equals(work.token))
                        .isPresent();
    }

    private static Optional<Beat> newestBeat(FencingState s, FenceWork work) {
        return s.lanes
                .newestBeat(work.suspect)
                .filter(beat -> beat.incarnation().equals(work.life) && beat.phase() == HostPhase.LATCHED);
    }

    static Proof proof(FenceWork work) {
        return new Proof(
                Rung.PILL,
                ProofLevel.VMS_GONE,
                work.suspect + " read the fence claim, stopped its VMs and confirmed it on storage");
    }
}
