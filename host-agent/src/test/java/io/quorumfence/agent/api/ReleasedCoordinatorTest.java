package io.quorumfence.agent.api;

import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Permit;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.testkit.Released;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Given the requests of a coordinator of 0.6.0, the agent answers byte for byte as that release did. */
class ReleasedCoordinatorTest {
    private static final VmId VM = new VmId(new UUID(1, 2));
    private static final HostId H1 = new HostId("h1");
    private static final HostId H2 = new HostId("h2");
    private static final Incarnation BOOT = new Incarnation(4, new UUID(8, 9));

    @RegisterExtension
    final ApiBench bench = new ApiBench();

    @Test
    void everyRequestGetsTheReleasedResponse() throws Exception {
        bench.onRequest(asked -> bench.replies().deliver(reply(asked)));
        List<String> responses = new ArrayList<>();

        for (String line : Released.lines("requests.txt")) {
            String[] request = line.split(" ", 2);
            ApiBench.Reply reply = bench.post("coordinator", request[0], new JsonObject(request[1]));
            responses.add(reply.status() + " " + reply.text());
        }

        Released.assertSameLines("responses.txt", responses);
    }

    /** Echoes the request's values, so that a misread field changes the response. */
    private static ReplyCommand reply(RequestObservation request) {
        ReplyId id = request.reply();
        if (request instanceof RequestObservation.AbsenceAsked asked) {
            return new ReplyCommand.ReplyAbsence(id, asked.vm(), H1, BOOT, ReplyCommand.Absence.ABSENT, "not here");
        } else if (request instanceof RequestObservation.GrantAsked asked) {
            return new ReplyCommand.ReplyPermit(id, permit(asked));
        } else if (request instanceof RequestObservation.RedeemAsked asked) {
            return new ReplyCommand.ReplyRefused(id, "no-majority", "VM " + asked.vm(), true);
        } else if (request instanceof RequestObservation.EndAsked asked) {
            return new ReplyCommand.ReplyRefused(id, "permit-redeemed", "permit " + asked.permit(), asked.idle());
        } else if (request instanceof RequestObservation.ReactionAsked asked) {
            return new ReplyCommand.ReplyReaction(id, asked.on(), SelfFenceAction.DISARMED, false, true);
        } else if (request instanceof RequestObservation.SiblingsNamed asked) {
            return new ReplyCommand.ReplySiblings(id, asked.suspect());
        } else if (request instanceof RequestObservation.ConfirmDeadAsked asked) {
            return new ReplyCommand.ReplyConfirmed(id, asked.host(), asked.life());
        } else if (request instanceof RequestObservation.ClassAsked asked) {
            return new ReplyCommand.ReplyClass(id, VM, asked.ignore() ? "ignore" : "leaving", List.of(H2));
        } else if (request instanceof RequestObservation.MemberAsked asked) {
            return new ReplyCommand.ReplyMember(id, asked.host(), asked.off() ? "removed" : "expected", 3);
        } else if (request instanceof RequestObservation.HoldAsked) {
            return new ReplyCommand.ReplyHold(id);
        } else if (request instanceof RequestObservation.FenceAsked asked) {
            return new ReplyCommand.ReplyConfirmed(id, asked.host(), BOOT);
        } else if (request instanceof RequestObservation.DeviceTrustAsked asked) {
            return new ReplyCommand.ReplyDeviceTrust(id, asked.host(), true);
        }
        return new ReplyCommand.ReplyReleased(id, H1);
    }

    private static Permit permit(RequestObservation.GrantAsked asked) {
        return new Permit(
                7,
                asked.requestId(),
                asked.vm(),
                asked.lastHost(),
                asked.destination(),
                BOOT,
                PermitStage.GRANTED,
                asked.basis() instanceof PermitBasis.HostSays said ? said.rung() : FencingMethod.TIME,
                asked.basis() instanceof PermitBasis.ProvenClaim claim ? Optional.of(claim.token()) : Optional.empty(),
                asked.ttlMs());
    }
}
