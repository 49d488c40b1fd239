package io.quorumfence.sim.mutant;

import io.quorumfence.sim.world.BadInput;
import java.util.List;
import java.util.stream.Stream;

/** The guards that the simulator shows to be needed. A mutant that no longer applies fails its test. */
public final class Mutants {
    private Mutants() {}

    public static List<Mutant> all() {
        return Stream.of(
                        ProofMutants.all(),
                        SurvivorMutants.all(),
                        LeaseMutants.all(),
                        RestartMutants.all(),
                        StandInMutants.all(),
                        ClaimMutants.all(),
                        SiblingMutants.all(),
                        RecordMutants.all(),
                        PowerMutants.all(),
                        PowerLossMutants.all(),
                        PowerProofMutants.all(),
                        PermitMutants.all(),
                        HookMutants.all(),
                        MoveMutants.all(),
                        ReactionMutants.all(),
                        OperatorMutants.all(),
                        QuarantineMutants.all(),
                        ConfigMutants.all(),
                        ClassMutants.all(),
                        StorageMutants.all(),
                        RebootMutants.all(),
                        DiskMutants.ofOwnHost(),
                        DiskMutants.ofKnowledge(),
                        DiskMutants.ofPeers(),
                        DiskMutants.ofRestarts(),
                        HangingHostMutants.all(),
                        BlackoutMutants.all(),
                        StorageMutants.ofLastWrites(),
                        CloudStackMutants.all(),
                        MemberMutants.all(),
                        StorageChangeMutants.all(),
                        FailoverMutants.all(),
                        RecoveryMutants.all(),
                        RecoveryMutants.ofFullHosts(),
                        ReturnMutants.all(),
                        StopMutants.all(),
                        IntentMutants.ofOutcomes(),
                        IntentMutants.ofLaterActs(),
                        MigrationMutants.all(),
                        MigrationMutants.ofQemus(),
                        MigrationMutants.ofSwitchOvers(),
                        PlacementMutants.all(),
                        DirectPermitMutants.all(),
                        DefinitionMutants.all(),
                        SecondWriterMutants.all(),
                        HealthMutants.all(),
                        HoldMutants.all(),
                        FewHostsMutants.all(),
                        FreezeMutants.all(),
                        BlocklistMutants.all(),
                        BlocklistProofMutants.all(),
                        LateBeatMutants.all(),
                        FeatureMutants.all(),
                        FailoverMutants.ofIdleHosts())
                .flatMap(List::stream)
                .toList();
    }

    public static Mutant named(String name) {
        return all().stream()
                .filter(mutant -> mutant.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new BadInput("no mutant is called " + name));
    }
}
