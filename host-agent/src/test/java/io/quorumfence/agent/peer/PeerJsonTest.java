package io.quorumfence.agent.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.model.CellId;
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
import io.quorumfence.model.ReplyId;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.ShellAnswer;
import io.quorumfence.model.ShownTerms;
import io.quorumfence.model.SshVerdict;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.Terms;
import io.quorumfence.model.VmId;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.model.command.PeerCommand;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.PeerObservation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class PeerJsonTest {
    private static final Incarnation INCARNATION = new Incarnation(9, new UUID(3, 4));
    private static final Claim CLAIM = new Claim(
            new FenceToken(41),
            new HostId("h3"),
            INCARNATION,
            new HostId("h1"),
            new Incarnation(2, new UUID(5, 6)),
            ClaimStage.CLAIMED,
            Optional.empty());
    private static final HostId ASKER = new HostId("h1");
    private static final HostId PEER = new HostId("h2");
    private static final ReplyId REPLY = new ReplyId(1);
    private static final Question SHELL = shell(CLAIM);
    private static final Question PROMISE = promise(CLAIM, Optional.empty());
    private static final Question OPINION = opinion(INCARNATION);
    private static final Terms TERMS =
            new Terms(SelfFenceAction.REBOOT, 6_000, 0, 2_000, WatchdogKind.DEVICE, true, 2_000, 3_000);

    @ParameterizedTest
    @EnumSource(Opinion.class)
    void anOpinionComesBackAsItWasSent(Opinion opinion) throws Exception {
        assertThat(heard(Exchange.opinion(ASKER, sent(OPINION), false)))
                .isEqualTo(new RequestObservation.OpinionAsked(REPLY, ASKER, new HostId("h3"), INCARNATION));
        assertThat(OPINION.answer().read(answer(OPINION, opinion)))
                .isEqualTo(new PeerObservation.OpinionGiven(PEER, 1, opinion, false));
    }

    @ParameterizedTest
    @EnumSource(PromiseAnswer.Kind.class)
    void aPromiseComesBackAsItWasSent(PromiseAnswer.Kind kind) throws Exception {
        PromiseAnswer full = new PromiseAnswer(kind, 123_456_789_012L, Optional.of(new ShownTerms(77, TERMS)), 5);
        assertThat(PROMISE.answer().read(answer(full))).isEqualTo(new PeerObservation.PromiseGiven(PEER, 1, full));
        PromiseAnswer bare = PromiseAnswer.of(kind);
        assertThat(PROMISE.answer().read(answer(bare))).isEqualTo(new PeerObservation.PromiseGiven(PEER, 1, bare));
    }

    @ParameterizedTest
    @EnumSource(ClaimStage.class)
    void aClaimComesBackAsItWasSent(ClaimStage stage) throws Exception {
        Claim claim = stage == ClaimStage.PROVEN
                ? CLAIM.proven(new Proof(FencingMethod.SIBLING_SSH, ProofLevel.VMS_GONE, ""))
                : CLAIM.at(stage);
        assertThat(heard(Exchange.promise(ASKER, sent(promise(claim, Optional.empty())))))
                .isEqualTo(new RequestObservation.PromiseAsked(REPLY, ASKER, claim, 17, Optional.empty()));
    }

    /** Released agents refuse a renamed or added field, which a round trip within one release would not show. */
    @Test
    void writesWhatReleasedAgentsWrite() throws Exception {
        assertWire(answer(OPINION, Opinion.SILENT), """
                {"v":1, "suspect":"h3", "life":{"counter":9, "bootId":"00000000-0000-0003-0000-000000000004"},
                "opinion":"SILENT"}
                """);
        assertWire(sent(PROMISE), """
                {"v":1, "claim":{"token":41, "suspect":"h3", "life":{"counter":9,
                "bootId":"00000000-0000-0003-0000-000000000004"}, "claimer":"h1", "claimerLife":{"counter":2,
                "bootId":"00000000-0000-0005-0000-000000000006"}, "stage":"CLAIMED"}, "recordVersion":17}
                """);
        var promise = new PromiseAnswer(PromiseAnswer.Kind.PROMISED, 12, Optional.of(new ShownTerms(77, TERMS)), 5);
        assertWire(answer(promise), """
                {"v":1, "token":41, "recordVersion":17, "answer":"PROMISED", "ageNs":12, "epoch":5,
                "terms":{"action":"REBOOT", "selfNs":6000, "actNs":0, "watchdogNs":2000, "watchdog":"DEVICE",
                "armed":true, "suspectNs":2000, "marginNs":3000}, "shown":77}
                """);
        Claim proven = CLAIM.proven(new Proof(FencingMethod.SIBLING_SSH, ProofLevel.VMS_GONE, "e"));
        assertWire(sent(shell(proven)), """
                {"v":1, "claim":{"token":41, "suspect":"h3", "life":{"counter":9,
                "bootId":"00000000-0000-0003-0000-000000000004"}, "claimer":"h1", "claimerLife":{"counter":2,
                "bootId":"00000000-0000-0005-0000-000000000006"}, "stage":"PROVEN", "proof":{"rung":"SIBLING_SSH",
                "level":"VMS_GONE", "evidence":"e"}}, "recordVersion":17, "attempt":4, "echo":99, "waitNs":5}
                """);
        var shell =
                new ShellAnswer(ShellAnswer.Kind.ENDED, SshVerdict.STILL_ALIVE, "d", Set.of(new VmId(new UUID(1, 2))));
        assertWire(answer(shell), """
                {"v":1, "token":41, "attempt":4, "echo":99, "answer":"ENDED", "verdict":"STILL_ALIVE", "detail":"d",
                "ended":["00000000-0000-0001-0000-000000000002"]}
                """);
        Question storage = Question.of(new PeerCommand.AskStorage(PEER, 1, new StorageId("s1")));
        assertWire(answer(Exchange.storage(ASKER, sent(storage)), new ReplyCommand.ReplyStorage(REPLY, true)), """
                {"v":1, "storage":"s1", "usable":true}
                """);
    }

    private static void assertWire(JsonObject json, String expected) {
        assertThat(json.encode()).isEqualToIgnoringWhitespace(expected);
    }

    @Test
    void aRecordGoesWithTheQuestionAndIsTheClaimers() throws Exception {
        CellRecord record = CellRecord.first(
                new CellId("cell"), List.of(new HostId("h1"), new HostId("h3")), List.of(new StorageId("s1")));
        JsonObject sent = sent(promise(CLAIM, Optional.of(record)));
        assertThat(heard(Exchange.promise(ASKER, sent)))
                .isEqualTo(new RequestObservation.PromiseAsked(REPLY, ASKER, CLAIM, 17, Optional.of(record)));

        Claim byAnother = new Claim(
                CLAIM.token(),
                CLAIM.suspect(),
                CLAIM.incarnation(),
                CLAIM.claimer(),
                new Incarnation(1, new UUID(9, 9)),
                CLAIM.stage(),
                Optional.empty());
        JsonObject foreign = sent(promise(byAnother, Optional.empty())).put("record", sent.getString("record"));
        assertThatThrownBy(() -> Exchange.promise(ASKER, foreign))
                .hasMessageStartingWith("field 'record' must be a record that the claimer wrote");
    }

    @Test
    void eachMissingFieldOfAPromiseIsAFault() throws Exception {
        JsonObject whole =
                answer(new PromiseAnswer(PromiseAnswer.Kind.PROMISED, 1, Optional.of(new ShownTerms(77, TERMS)), 1));
        Set<String> mayMiss = Set.of("v", "terms");
        whole.fieldNames().stream().filter(name -> !mayMiss.contains(name)).forEach(name -> {
            JsonObject cut = whole.copy();
            cut.remove(name);
            assertThatThrownBy(() -> PROMISE.answer().read(cut))
                    .isInstanceOf(MalformedJson.class)
                    .hasMessage("field '" + name + "' is missing");
        });
        JsonObject terms = whole.getJsonObject("terms");
        terms.copy().fieldNames().forEach(name -> {
            JsonObject cut = whole.copy();
            cut.getJsonObject("terms").remove(name);
            assertThatThrownBy(() -> PROMISE.answer().read(cut)).hasMessage("field 'terms." + name + "' is missing");
        });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "answer | 'MAYBE' | field 'answer' must be one of [PROMISED, SEEN, REFUSED], not 'MAYBE'",
                "ageNs  | -1      | field 'ageNs' must be a whole number of 0 or more, not '-1'",
                "ageNs  | 1.5     | field 'ageNs' must be a whole number of 0 or more, not '1.5'",
                "ageNs  | '7'     | field 'ageNs' must be a whole number of 0 or more, not '7'",
                "ageNs  | 99999999999999999999 | field 'ageNs' must be a whole number of 0 or more, "
                        + "not '99999999999999999999'",
                "terms  | []      | field 'terms' must be an object, not '[]'",
                "token  | 40      | it answers another question, about token 40",
                "extra  | 1       | field 'extra' is not known here"
            })
    void aValueThatIsNotUnderstoodIsAFaultAndNoDefault(String field, String json, String message) throws Exception {
        JsonObject answer = answer(PromiseAnswer.of(PromiseAnswer.Kind.PROMISED));
        JsonObject bent = answer.copy();
        bent.put(field, Json.decodeValue(json.replace('\'', '"')));
        assertThatThrownBy(() -> PROMISE.answer().read(bent)).hasMessage(message);
    }

    @ParameterizedTest
    @EnumSource(ShellAnswer.Kind.class)
    void aShellComesBackAsItWasSent(ShellAnswer.Kind kind) throws Exception {
        assertThat(heard(Exchange.shell(ASKER, sent(SHELL))))
                .isEqualTo(new RequestObservation.ShellAsked(REPLY, ASKER, 4, CLAIM, 17, 99, 5));
        ShellAnswer answer = new ShellAnswer(
                kind, SshVerdict.STILL_ALIVE, "", Set.of(new VmId(new UUID(1, 2)), new VmId(new UUID(1, 3))));
        assertThat(SHELL.answer().read(answer(answer)))
                .isEqualTo(new PeerObservation.ShellAnswered(PEER, 1, 4, answer));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "verdict | 'DEAD' | field 'verdict' must be one of [CONFIRMED_DEAD, STILL_ALIVE, UNREACHABLE, "
                        + "AMBIGUOUS], not 'DEAD'",
                "attempt | 5      | it answers another question, about attempt 5 of token 41",
                "echo    | 5      | it answers another question, about attempt 4 of token 41",
                "ended   | [1]    | field 'ended' must be a list of up to 4096 UUIDs, each once, not '[1]'"
            })
    void aShellThatIsNotUnderstoodIsAFault(String field, String json, String message) throws Exception {
        JsonObject bent = answer(ShellAnswer.of(ShellAnswer.Kind.ENDED, "why"));
        bent.put(field, Json.decodeValue(json.replace('\'', '"')));
        assertThatThrownBy(() -> SHELL.answer().read(bent)).hasMessage(message);
    }

    @Test
    void anOpinionOfAnotherIncarnationIsNotTaken() throws Exception {
        JsonObject other = answer(opinion(new Incarnation(10, new UUID(3, 4))), Opinion.SILENT);
        assertThatThrownBy(() -> OPINION.answer().read(other)).hasMessageStartingWith("it answers another question");
    }

    @Test
    void aStageWithoutItsProofIsAFault() {
        JsonObject question = sent(PROMISE);
        question.getJsonObject("claim").put("stage", "PROVEN");
        assertThatThrownBy(() -> Exchange.promise(ASKER, question))
                .hasMessage("field 'claim.stage' goes with a proof exactly when it is PROVEN, not 'PROVEN'");
    }

    private static Question opinion(Incarnation of) {
        return Question.of(new PeerCommand.AskOpinion(PEER, 1, new HostId("h3"), of));
    }

    private static Question promise(Claim claim, Optional<CellRecord> record) {
        return Question.of(new PeerCommand.AskPromise(PEER, 1, claim, 17, record));
    }

    private static Question shell(Claim claim) {
        return Question.of(new PeerCommand.AskShell(PEER, 1, 4, claim, 17, 99, 5));
    }

    private static JsonObject sent(Question question) {
        return new JsonObject(question.body().get().toBuffer());
    }

    private static RequestObservation heard(Exchange exchange) {
        return exchange.question().apply(REPLY);
    }

    private static JsonObject answer(Question asked, Opinion opinion) throws MalformedJson {
        return answer(Exchange.opinion(ASKER, sent(asked), true), new ReplyCommand.ReplyOpinion(REPLY, opinion, false));
    }

    private static JsonObject answer(PromiseAnswer answer) throws MalformedJson {
        return answer(Exchange.promise(ASKER, sent(PROMISE)), new ReplyCommand.ReplyPromise(REPLY, answer));
    }

    private static JsonObject answer(ShellAnswer answer) throws MalformedJson {
        return answer(Exchange.shell(ASKER, sent(SHELL)), new ReplyCommand.ReplyShell(REPLY, answer));
    }

    private static JsonObject answer(Exchange exchange, ReplyCommand reply) {
        return new JsonObject(
                PeerJson.write(exchange.answer().apply(reply).orElseThrow()).toBuffer());
    }
}
