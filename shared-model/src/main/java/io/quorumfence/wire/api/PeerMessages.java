package io.quorumfence.wire.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorumfence.config.CellRules;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Opinion;
import io.quorumfence.model.PromiseAnswer;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.ShellAnswer;
import io.quorumfence.model.ShownTerms;
import io.quorumfence.model.SshVerdict;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.Terms;
import io.quorumfence.model.VmId;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.wire.Layout;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The bodies that members post to an agent, and the answers; {@code v} is the protocol's version. Both ends refuse an
 * unknown field, so released agents cannot read a message that gains one.
 */
public final class PeerMessages {
    /** Characters of the largest record that a storage holds. */
    public static final int RECORD_MAX = Layout.BALLOT_BLOCK_MAX / 2 * 3;

    /** As many as {@code qf-fence-helper} reports from SSH fencing. */
    private static final int ENDED_MAX = 4096;

    private static final int IDS_MAX = 64 * CellRules.STORAGES_MAX;

    private PeerMessages() {}

    public record Versioned(@Range(min = 1) long v) {}

    public record OpinionRequest(long v, HostId suspect, IncarnationBody life) {}

    /** @param distrustsDevice only for an asker that has asked for it, and only if true */
    @JsonInclude(NON_NULL)
    public record OpinionResponse(
            long v,
            HostId suspect,
            IncarnationBody life,
            Opinion opinion,
            @Nullable Boolean distrustsDevice) {}

    @JsonInclude(NON_NULL)
    public record PromiseRequest(
            long v,
            ClaimBody claim,
            @Range(min = 0) long recordVersion,
            @Size(max = RECORD_MAX) @Nullable String record) {
        public PromiseResponse response(PromiseAnswer it) {
            TermsBody terms =
                    it.terms().map(shown -> TermsBody.of(shown.terms())).orElse(null);
            Long shown = it.terms().map(ShownTerms::sequence).orElse(null);
            return new PromiseResponse(v, claim.token, recordVersion, it.kind(), it.ageNs(), it.epoch(), terms, shown);
        }
    }

    @JsonInclude(NON_NULL)
    public record PromiseResponse(
            long v,
            long token,
            long recordVersion,
            PromiseAnswer.Kind answer,
            @Range(min = 0) long ageNs,
            @Range(min = 0) long epoch,
            @Nullable TermsBody terms,
            @Range(min = 0) @Nullable Long shown) {}

    /** Asks a peer to fence the host over SSH, and to end {@code waitNs} after it has sent the number {@code echo}. */
    public record ShellRequest(
            long v,
            ClaimBody claim,
            @Range(min = 0) long recordVersion,
            @Range(min = 1) long attempt,
            @Range(min = 1) long echo,
            @Range(min = 0) long waitNs) {
        public ShellResponse response(ShellAnswer it) {
            return new ShellResponse(
                    v, claim.token, attempt, echo, it.kind(), it.verdict(), it.detail(), new TreeSet<>(it.ended()));
        }
    }

    public record ShellResponse(
            long v,
            long token,
            long attempt,
            long echo,
            ShellAnswer.Kind answer,
            SshVerdict verdict,
            @Size(min = 0, max = Proof.EVIDENCE_MAX) String detail,
            @Size(min = 0, max = ENDED_MAX) Set<VmId> ended) {}

    public record StorageRequest(long v, StorageId storage) {}

    public record StorageResponse(long v, StorageId storage, boolean usable) {}

    /** Commas separate the ids in {@code storages}. */
    public record CloseStorages(long v, @Size(max = IDS_MAX) String storages, StorageId places) {}

    public record ShowRecord(long v, @Size(max = RECORD_MAX) String record) {}

    public record IncarnationBody(@Range(min = 1) long counter, UUID bootId) {
        public static IncarnationBody of(Incarnation incarnation) {
            return new IncarnationBody(incarnation.counter(), incarnation.bootId());
        }

        public Incarnation toModel() {
            return new Incarnation(counter, bootId);
        }
    }

    @JsonInclude(NON_NULL)
    public record ClaimBody(
            @Range(min = 1) long token,
            HostId suspect,
            IncarnationBody life,
            HostId claimer,
            IncarnationBody claimerLife,
            ClaimStage stage,
            @Nullable ProofBody proof) {
        public ClaimBody {
            if ((stage == ClaimStage.PROVEN) != (proof != null)) {
                throw new IllegalArgumentException(
                        "field 'claim.stage' goes with a proof exactly when it is PROVEN, not '" + stage + "'");
            }
        }

        public static ClaimBody of(Claim claim) {
            return new ClaimBody(
                    claim.token().value(),
                    claim.suspect(),
                    IncarnationBody.of(claim.incarnation()),
                    claim.claimer(),
                    IncarnationBody.of(claim.claimerIncarnation()),
                    claim.stage(),
                    claim.proof()
                            .map(it -> new ProofBody(it.rung(), it.level(), it.evidence()))
                            .orElse(null));
        }

        public Claim toModel() {
            Optional<Proof> proven = Optional.ofNullable(proof).map(it -> new Proof(it.rung, it.level, it.evidence));
            return new Claim(
                    new FenceToken(token), suspect, life.toModel(), claimer, claimerLife.toModel(), stage, proven);
        }
    }

    public record ProofBody(
            FencingMethod rung,
            ProofLevel level,
            @Size(min = 0, max = Proof.EVIDENCE_MAX) String evidence) {}

    public record TermsBody(
            SelfFenceAction action,
            @Range(min = 1) long selfNs,
            @Range(min = 0) long actNs,
            @Range(min = 0) long watchdogNs,
            WatchdogKind watchdog,
            boolean armed,
            @Range(min = 1) long suspectNs,
            @Range(min = 0) long marginNs) {
        public static TermsBody of(Terms terms) {
            return new TermsBody(
                    terms.action(),
                    terms.selfNs(),
                    terms.actNs(),
                    terms.watchdogNs(),
                    terms.watchdog(),
                    terms.armed(),
                    terms.suspectNs(),
                    terms.marginNs());
        }

        public Terms toModel() {
            return new Terms(action, selfNs, actNs, watchdogNs, watchdog, armed, suspectNs, marginNs);
        }
    }
}
