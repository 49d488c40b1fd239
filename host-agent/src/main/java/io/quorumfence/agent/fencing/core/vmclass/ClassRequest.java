package io.quorumfence.agent.fencing.core.vmclass;

import io.quorumfence.agent.fencing.core.replica.Pending;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.RequestObservation;

/** Why a VM is to become protected or ignored in the record, so that the outcome gets back to whoever asked. */
public sealed interface ClassRequest extends Pending {
    record ClassWanted(RequestObservation.ClassAsked asked) implements ClassRequest {}

    /** The class of a VM as its definition has it. */
    record DeclaredWanted(VmId vm) implements ClassRequest {}

    /** This incarnation treats a VM as protected again. */
    record HearWanted(VmId vm, long turn) implements ClassRequest {}
}
