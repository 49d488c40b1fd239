package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.model.Beat;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.record.CellRecord;

/** The claimer's side of the poison pill: the suspect's own beat says that it has obeyed the claim. */
final class PillMethod {
    private final FencingContext s;
    private final FenceWork work;

    PillMethod(FencingContext s, FenceWork work) {
        this.s = s;
        this.work = work;
    }

    /** It needs no promises: the suspect's lease has expired for good, and its VMs are gone. */
    Finding check() {
        if (!work.awaitsProof() || !hasObeyed()) {
            return Finding.NOTHING_NEW;
        }
        return new Finding.Proven(new Proof(
                FencingMethod.PILL,
                ProofLevel.VMS_GONE,
                work.suspect + " read the fence claim, stopped its VMs and confirmed it on storage"));
    }

    private boolean hasObeyed() {
        return s.workers
                .newestBeat(work.suspect)
                .filter(beat -> beat.incarnation().equals(work.incarnation) && beat.phase() == HostPhase.LATCHED)
                .flatMap(Beat::obeyed)
                .filter(token -> token.equals(work.token) || isSuperseded(token))
                .isPresent();
    }

    /** A beat names one claim, and that may be the intent which this claim continues. */
    private boolean isSuperseded(FenceToken token) {
        CellRecord record = s.record().orElseThrow();
        return record.claim(token).filter(record::isSuperseded).isPresent();
    }
}
