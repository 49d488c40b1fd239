package io.quorumfence.sim.script;

import io.quorumfence.sim.world.BadInput;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A schedule that broke an earlier draft of the protocol, as a script. What it leaves open, how long messages take and
 * when who beats, is rolled anew for each number.
 *
 * @param name as in the list of attacks
 * @param what happens, in a line
 * @param script gives the first broken promise, empty when all held
 */
public record Attack(String name, String what, Supplier<String> script) {
    /** Every script holds in so many rolls, from 0; without its guard it breaks in one of them. */
    public static final int ROLLS = 4;

    /** The first broken promise, empty when all held. */
    public String play(int roll) {
        Stage.ROLL.set(roll);
        try {
            return script.get();
        } finally {
            Stage.ROLL.remove();
        }
    }

    /** The same, with its timeline on standard output. */
    public String show(int roll) {
        Stage.PRINTS.set(true);
        try {
            return play(roll);
        } finally {
            Stage.PRINTS.remove();
        }
    }

    public static List<Attack> all() {
        return Stream.concat(ofFencing(), ofRecovery()).flatMap(List::stream).toList();
    }

    static Stream<List<Attack>> ofFencing() {
        return Stream.of(
                LeaseAttacks.all(),
                RestartAttacks.all(),
                StandInAttacks.all(),
                LeaseExpiryAttacks.all(),
                ClaimAttacks.all(),
                HeardAttacks.all(),
                SiblingAttacks.all(),
                FlickerAttacks.all(),
                ProofAttacks.all(),
                SurvivorAttacks.all(),
                TimeAttacks.all(),
                LoweredTimeoutAttacks.all(),
                RecordAttacks.all(),
                PermitAttacks.all(),
                LeftoverAttacks.all(),
                VoidPermitAttacks.all(),
                HookAttacks.all(),
                BusyListAttacks.all(),
                StartAttacks.all(),
                MoveAttacks.all(),
                AheadAttacks.all(),
                PowerAttacks.all(),
                FenceDeviceAttacks.all(),
                PowerLossAttacks.all(),
                DisableAttacks.all(),
                ReactionAttacks.all(),
                GracefulAttacks.all(),
                OperatorAttacks.all(),
                ConfigAttacks.all(),
                ClassAttacks.all(),
                StorageAttacks.all(),
                StorageChangeAttacks.all(),
                DiskAttacks.all(),
                ReportAttacks.all(),
                LostStorageAttacks.all(),
                MemberAttacks.all(),
                ShutdownAttacks.all(),
                SlowStorageAttacks.all(),
                JoinAttacks.all(),
                SecondFailureAttacks.all(),
                IdleHostAttacks.all(),
                CloudStackAttacks.all(),
                OutageAttacks.all(),
                HoldAttacks.all(),
                FewHostsAttacks.all(),
                FreezeAttacks.all(),
                FreezeVetoAttacks.all(),
                BlocklistAttacks.all(),
                BlocklistProofAttacks.all(),
                LateBeatAttacks.all());
    }

    static Stream<List<Attack>> ofRecovery() {
        return Stream.of(
                RecoveryAttacks.all(),
                ReturnAttacks.all(),
                StopAttacks.all(),
                CellOffAttacks.all(),
                IntentAttacks.all(),
                MaintenanceAttacks.all(),
                MigrationAttacks.all(),
                PlacementAttacks.all(),
                FailoverStepAttacks.all(),
                RebootAttacks.all(),
                AwayAttacks.all(),
                StrandedAttacks.all(),
                FirmwareAttacks.all(),
                LeftImageAttacks.all(),
                DirectPermitAttacks.all(),
                FullHostAttacks.all(),
                DegradedHostAttacks.all(),
                HangingHostAttacks.all(),
                HostResetAttacks.all(),
                BlackoutAttacks.all(),
                GuestAttacks.all(),
                QemuAttacks.all(),
                CatalogAttacks.all(),
                ImageAttacks.all(),
                SecondWriterAttacks.all(),
                UnrefusedWriterAttacks.all(),
                DefinitionAttacks.all(),
                InventoryAttacks.all(),
                LineageAttacks.all(),
                RestoreAttacks.all(),
                DeletionAttacks.all(),
                LastDefinitionAttacks.all());
    }

    /** The scripts that take too long for the ordinary tests, and for many rolls. */
    static List<Attack> slow() {
        return Stream.concat(MigrationAttacks.slow().stream(), JoinAttacks.slow().stream())
                .toList();
    }

    public static Attack named(String name) {
        return Stream.concat(all().stream(), slow().stream())
                .filter(attack -> attack.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new BadInput("no attack is called " + name));
    }
}
