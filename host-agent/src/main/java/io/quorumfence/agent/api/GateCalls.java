package io.quorumfence.agent.api;

import static io.quorumfence.agent.peer.PeerJson.read;

import io.quorumfence.agent.peer.MalformedJson;
import io.quorumfence.model.AgentEndpoint;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.PermitBasis;
import io.quorumfence.wire.api.AgentRequests;
import io.quorumfence.wire.api.AgentResponses;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Turns the calls of coordinators and operators into questions for the fencing core, and words its replies. Pure. */
final class GateCalls {
    static final Route<AgentRequests.Grant> GRANT = new Route<>(AgentRequests.GRANT, GateCalls::grant);

    static final List<Route<?>> ROUTES = List.of(
            // Answered without a quorum: whoever switches the reaction off may have lost it.
            new Route<>(
                    AgentRequests.REACTION,
                    (call, it) -> new RequestObservation.ReactionAsked(call.reply, it.on(), it.by())),
            new Route<>(
                    AgentRequests.HOLD,
                    (call, it) -> new RequestObservation.HoldAsked(call.reply, it.forMs(), it.by())),
            new Route<>(
                    AgentRequests.ABSENCE, (call, it) -> new RequestObservation.AbsenceAsked(call.reply, call.vm())),
            GRANT,
            new Route<>(
                    AgentRequests.REDEEM,
                    (call, it) -> new RequestObservation.RedeemAsked(call.reply, call.permit(), it.vm())),
            new Route<>(
                    AgentRequests.END,
                    (call, it) ->
                            new RequestObservation.EndAsked(call.reply, call.permit(), Boolean.TRUE.equals(it.idle()))),
            new Route<>(
                    AgentRequests.RELEASE,
                    (call, it) -> new RequestObservation.ReleaseAsked(call.reply, call.caller, it.by(), it.why())),
            new Route<>(AgentRequests.CONFIRM_DEAD, GateCalls::confirmDead),
            new Route<>(
                    AgentRequests.FENCE,
                    (call, it) ->
                            new RequestObservation.FenceAsked(call.reply, call.repeated(it.host()), it.by(), it.why())),
            new Route<>(
                    AgentRequests.DEVICE_TRUST,
                    (call, it) -> new RequestObservation.DeviceTrustAsked(call.reply, call.host(), it.by(), it.why())),
            new Route<>(
                    AgentRequests.VM_CLASS,
                    (call, it) -> new RequestObservation.ClassAsked(
                            call.reply, call.caller, call.vm(), it.vmClass().equals("ignore"), it.by(), it.why())),
            new Route<>(
                    AgentRequests.SIBLINGS,
                    (call, it) ->
                            new RequestObservation.SiblingsNamed(call.reply, call.repeated(it.host()), it.siblings())),
            new Route<>(AgentRequests.MEMBER, GateCalls::member));

    private GateCalls() {}

    /** Puts a request into the core's words. */
    interface Meaning<Q> {
        RequestObservation of(Call call, Q body) throws MalformedJson;
    }

    record Route<Q extends Record>(AgentEndpoint<Q, ?> endpoint, Meaning<Q> meaning) {
        RequestObservation question(Call call, JsonObject body) throws MalformedJson {
            return meaning.of(call, read(body, endpoint.request()));
        }

        /** Empty if the reply does not belong to this call. */
        Optional<Answer> answer(ReplyCommand reply) {
            // The end of a redeemed permit was taken, and waits for a list without its VM. Whoever asks again learns of
            // it.
            if (endpoint.equals(AgentRequests.END)
                    && reply instanceof ReplyCommand.ReplyRefused later
                    && later.retryable()
                    && StartRefusal.PERMIT_REDEEMED.is(later.code())) {
                return Optional.of(Answer.of(
                        202, new AgentResponses.Problem(null, null, null, later.code(), later.detail(), true)));
            }
            return Optional.ofNullable(response(reply))
                    .filter(endpoint.answer()::isInstance)
                    .map(body -> Answer.of(endpoint.status(), body));
        }
    }

    /**
     * What a request has besides its body.
     *
     * @param caller the name in its certificate
     * @param id the host, VM or permit in its path; empty if the path has none
     */
    record Call(ReplyId reply, String caller, String id) {
        HostId repeated(HostId inBody) throws MalformedJson {
            if (!inBody.value().equals(id)) {
                throw new MalformedJson(
                        "field 'host' must repeat the host of the path, " + id + ", not '" + inBody + "'");
            }
            return inBody;
        }

        HostId host() throws MalformedJson {
            try {
                return new HostId(id);
            } catch (IllegalArgumentException e) {
                throw new MalformedJson("the host in the path: " + e.getMessage());
            }
        }

        VmId vm() throws MalformedJson {
            if (VmId.isUuid(id)) {
                return new VmId(UUID.fromString(id));
            }
            throw new MalformedJson("the VM in the path must be a UUID");
        }

        long permit() throws MalformedJson {
            if (id.matches("[1-9][0-9]{0,17}")) {
                return Long.parseLong(id);
            }
            throw new MalformedJson("the permit in the path must be a positive whole number");
        }
    }

    private static RequestObservation grant(Call call, AgentRequests.Grant it) {
        return new RequestObservation.GrantAsked(
                call.reply, it.requestId(), it.vm(), it.lastHost(), it.destination(), basis(it.basis()), it.ttlMs());
    }

    private static PermitBasis basis(AgentRequests.Basis basis) {
        if (basis instanceof AgentRequests.HostSays said) {
            FencingMethod method = said.rung() == null ? FencingMethod.HOST_SAYS : FencingMethod.ofCode(said.rung());
            return new PermitBasis.HostSays(said.host(), new Incarnation(said.counter(), said.bootId()), method);
        }
        return new PermitBasis.ProvenClaim(new FenceToken(((AgentRequests.ProvenClaim) basis).token()));
    }

    private static RequestObservation confirmDead(Call call, AgentRequests.ConfirmDead it) throws MalformedJson {
        Incarnation dead = new Incarnation(it.counter(), it.bootId());
        boolean overridesStorm = Boolean.TRUE.equals(it.overrideStorm());
        return new RequestObservation.ConfirmDeadAsked(
                call.reply, call.caller, it.by(), it.why(), call.repeated(it.host()), dead, overridesStorm);
    }

    private static RequestObservation member(Call call, AgentRequests.Member it) throws MalformedJson {
        boolean add = it.wish().equals("add");
        boolean off = Boolean.TRUE.equals(it.off());
        if (off && add) {
            throw new MalformedJson("field 'off' goes with wish remove, not 'add'");
        }
        return new RequestObservation.MemberAsked(call.reply, call.caller, call.host(), add, off, it.by(), it.why());
    }

    /** Null for a refusal, and for the reply to a peer. */
    private static @Nullable Record response(ReplyCommand reply) {
        if (reply instanceof ReplyCommand.ReplyPermit given) {
            return new AgentResponses.Decided(AgentResponses.PermitBody.of(given.permit()));
        } else if (reply instanceof ReplyCommand.ReplyAbsence said) {
            // Absent is said only from behind the start barrier; of the other answers nothing follows.
            boolean barrier = said.answer() == ReplyCommand.Absence.ABSENT;
            String word = said.answer().name().toLowerCase(Locale.ROOT);
            Incarnation own = said.life();
            return new AgentResponses.Absence(
                    said.vm(), said.host(), own.counter(), own.bootId(), word, said.detail(), barrier);
        } else if (reply instanceof ReplyCommand.ReplyReaction done) {
            return new AgentResponses.Reaction(done.on(), done.inForce().word(), done.owed(), done.kept());
        } else if (reply instanceof ReplyCommand.ReplyHold) {
            return new AgentResponses.Hold(true);
        } else if (reply instanceof ReplyCommand.ReplyReleased released) {
            return new AgentResponses.Released(released.host(), true);
        } else if (reply instanceof ReplyCommand.ReplyConfirmed taken) {
            return new AgentResponses.Confirmed(taken.host(), taken.life().counter());
        } else if (reply instanceof ReplyCommand.ReplyDeviceTrust done) {
            return new AgentResponses.DeviceTrust(done.host(), done.wasDistrusted());
        } else if (reply instanceof ReplyCommand.ReplyClass now) {
            return new AgentResponses.VmClass(now.vm(), now.vmClass(), now.awaited());
        } else if (reply instanceof ReplyCommand.ReplySiblings taken) {
            return new AgentResponses.Siblings(taken.suspect());
        } else if (reply instanceof ReplyCommand.ReplyMember now) {
            return new AgentResponses.Member(now.host(), now.state(), now.hosts());
        }
        return null;
    }

    static Optional<Answer> record(ReplyCommand reply) {
        return reply instanceof ReplyCommand.ReplyRecord read
                ? Optional.of(Answer.of(200, new AgentResponses.RecordVersion(read.version())))
                : Optional.empty();
    }
}
