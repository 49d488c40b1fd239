package io.quorumfence.wire;

import io.quorumfence.model.Ack;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.MailStage;
import io.quorumfence.model.Opinion;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.WatchdogKind;
import java.util.List;

/**
 * The number of each constant on the wire: its place in this list, from 1. Places are never reused or reordered, so
 * the order of declaration in the model is free to change.
 */
final class Codes<E extends Enum<E>> {
    static final Codes<HostPhase> PHASE = new Codes<>(HostPhase.JOINING, HostPhase.JOINED, HostPhase.LATCHED);
    static final Codes<MailStage> MAIL_STAGE = new Codes<>(MailStage.HOLD, MailStage.EXECUTE);
    static final Codes<ClaimStage> CLAIM_STAGE = new Codes<>(
            ClaimStage.CLAIMED, ClaimStage.POWER_INTENT, ClaimStage.PROVEN, ClaimStage.WITHDRAWN, ClaimStage.ABANDONED);
    static final Codes<PermitStage> PERMIT_STAGE =
            new Codes<>(PermitStage.GRANTED, PermitStage.REDEEMED, PermitStage.ENDED);
    static final Codes<ProofLevel> PROOF_LEVEL = new Codes<>(ProofLevel.VMS_GONE, ProofLevel.HOST_GONE);
    static final Codes<FencingMethod> METHOD = new Codes<>(
            FencingMethod.HOST_SAYS,
            FencingMethod.REBORN,
            FencingMethod.SIBLING_SSH,
            FencingMethod.POWER,
            FencingMethod.PILL,
            FencingMethod.TIME,
            FencingMethod.OPERATOR);
    static final Codes<SelfFenceAction> ACTION = new Codes<>(
            SelfFenceAction.STOP_VMS,
            SelfFenceAction.REBOOT,
            SelfFenceAction.LOG_ONLY,
            SelfFenceAction.NONE,
            SelfFenceAction.GRACEFUL_REBOOT,
            SelfFenceAction.RESTART_AGENT,
            SelfFenceAction.DISARMED,
            SelfFenceAction.SHADOW,
            SelfFenceAction.COOLDOWN);
    static final Codes<WatchdogKind> WATCHDOG =
            new Codes<>(WatchdogKind.NONE, WatchdogKind.DEVICE, WatchdogKind.SOFTDOG, WatchdogKind.FIFO_LAB);
    static final Codes<Ack.Kind> ACK =
            new Codes<>(Ack.Kind.ACKNOWLEDGED, Ack.Kind.FENCED, Ack.Kind.ABSTAINED, Ack.Kind.FROZEN);
    static final Codes<Opinion> OPINION = new Codes<>(Opinion.SEEN, Opinion.SILENT, Opinion.UNFIT);

    final List<E> constants;

    @SafeVarargs
    private Codes(E... constants) {
        this.constants = List.of(constants);
    }

    void write(Payload.Writer to, E value) {
        int place = constants.indexOf(value);
        if (place < 0) {
            throw new IllegalStateException("format " + BlockFrame.FORMAT + " has no code for " + value);
        }
        to.octet(place + 1);
    }

    E read(Payload.Reader from) {
        int code = from.octet();
        if (code < 1 || code > constants.size()) {
            throw new MalformedException("code " + code + " is not known to this version");
        }
        return constants.get(code - 1);
    }
}
