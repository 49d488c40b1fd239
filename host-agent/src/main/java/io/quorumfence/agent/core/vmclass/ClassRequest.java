package io.quorumfence.agent.core.vmclass;

import io.quorumfence.agent.core.replica.Pending;
import io.quorumfence.model.VmId;
import io.quorumfence.model.observation.RequestObservation;

/** Why the class of a VM was changed in the record. */
public sealed interface ClassRequest extends Pending {
    record ClassWanted(RequestObservation.ClassAsked asked) implements ClassRequest {}

    /** The class of a VM as its definition has it. */
    record DeclaredWanted(VmId vm) implements ClassRequest {}

    /** This life treats a VM as protected again. */
    record HearWanted(VmId vm, long turn) implements ClassRequest {}
}
