package io.quorumfence.coordinator.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorumfence.coordinator.protocol.Audit;
import io.quorumfence.coordinator.protocol.Balance;
import io.quorumfence.coordinator.protocol.BatchAnswer;
import io.quorumfence.coordinator.protocol.ClassList;
import io.quorumfence.coordinator.protocol.CloudStackReport;
import io.quorumfence.coordinator.protocol.Decisions;
import io.quorumfence.coordinator.protocol.Event;
import io.quorumfence.coordinator.protocol.FenceVerdict;
import io.quorumfence.coordinator.protocol.HostDetail;
import io.quorumfence.coordinator.protocol.HostReports;
import io.quorumfence.coordinator.protocol.Hosts;
import io.quorumfence.coordinator.protocol.IncidentSummary;
import io.quorumfence.coordinator.protocol.IntentState;
import io.quorumfence.coordinator.protocol.Liveness;
import io.quorumfence.coordinator.protocol.Notifications;
import io.quorumfence.coordinator.protocol.Peer;
import io.quorumfence.coordinator.protocol.PlannedVm;
import io.quorumfence.coordinator.protocol.Policy;
import io.quorumfence.coordinator.protocol.Problem;
import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.Recovery;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.coordinator.protocol.StartAnswer;
import io.quorumfence.coordinator.protocol.Status;
import io.quorumfence.coordinator.protocol.Stopping;
import io.quorumfence.coordinator.protocol.Task;
import io.quorumfence.coordinator.protocol.UsageReport;
import io.quorumfence.coordinator.protocol.VmCatalog;
import io.quorumfence.coordinator.protocol.VmListing;
import io.quorumfence.coordinator.protocol.VmStory;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.quorumfence.model.recovery.VmPolicy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** {@code openapi.yaml} against the records that the server sends and {@code qf} reads. */
class ContractTest {
    private static final JsonNode CONTRACT = contract();

    /** The body of each operation's 200, 201, 202 or 207. A key with a status overrides the operation's own. */
    private static final Map<String, Class<?>> ANSWERS = Map.ofEntries(
            Map.entry("askStart", StartAnswer.class),
            Map.entry("lookAtRequest", StartAnswer.class),
            Map.entry("cancelRequest", StartAnswer.class),
            Map.entry("askStarts", BatchAnswer.class),
            Map.entry("evacuateHost", BatchAnswer.class),
            Map.entry("askFence", FenceVerdict.class),
            Map.entry("lookAtFenceRequest", FenceVerdict.class),
            Map.entry("showStatus", Status.class),
            Map.entry("listVms", VmListing.class),
            Map.entry("explainVm", VmStory.class),
            Map.entry("listHosts", Hosts.class),
            Map.entry("showUsage", UsageReport.class),
            Map.entry("showHost", HostDetail.class),
            Map.entry("releaseHost", Receipts.Released.class),
            Map.entry("showRecovery", Recovery.class),
            Map.entry("planLoss", Recovery.LossPlan.class),
            Map.entry("drainHost", Receipts.DrainState.class),
            Map.entry("resumeHost", Receipts.DrainState.class),
            Map.entry("returnVms", Receipts.DrainState.class),
            Map.entry("reportReboot", Receipts.RebootNoted.class),
            Map.entry("migrateVm", PlannedVm.class),
            Map.entry("planBalance", Balance.class),
            Map.entry("balanceVm", Balance.Move.class),
            Map.entry("showVmPolicy", Receipts.VmWithPolicy.class),
            Map.entry("setVmPolicy", Receipts.VmWithPolicy.class),
            Map.entry("retryVm", Receipts.VmWithPolicy.class),
            Map.entry("forgetVm", Receipts.VmWithPolicy.class),
            Map.entry("startVm", PlannedVm.class),
            Map.entry("getIntent", IntentState.class),
            Map.entry("listTasks", Task.TaskList.class),
            Map.entry("showCatalog", VmCatalog.class),
            Map.entry("shutDownVm", Stopping.VmStop.class),
            Map.entry("stopVm", Stopping.VmStop.class),
            Map.entry("showCellShutdown", Stopping.CellStop.class),
            Map.entry("shutDownCell", Stopping.CellStop.class),
            Map.entry("cancelCellShutdown", Stopping.CellStop.class),
            Map.entry("confirmDead", Receipts.Confirmed.class),
            Map.entry("fenceHost", Receipts.Confirmed.class),
            Map.entry("trustDevices", Receipts.DeviceTrust.class),
            Map.entry("changeMember", Receipts.Membership.class),
            Map.entry("holdCell", Receipts.Hold.class),
            Map.entry("releaseHold", Receipts.Hold.class),
            Map.entry("listClasses", ClassList.class),
            Map.entry("changeClass", Receipts.VmClass.class),
            Map.entry("endPermit", Receipts.PermitChanged.class),
            Map.entry("endPermit 202", Receipts.PermitEnding.class),
            Map.entry("redeemPermit", Receipts.PermitChanged.class),
            Map.entry("whoami", Receipts.Caller.class),
            Map.entry("identifyPeer", Peer.Identity.class),
            Map.entry("listReports", Peer.Reports.class),
            Map.entry("listIncidents", IncidentSummary.IncidentList.class),
            Map.entry("listCalls", Audit.class),
            Map.entry("listEvents", Event.Events.class),
            Map.entry("checkCloudStack", CloudStackReport.class),
            Map.entry("listNotifications", Notifications.class),
            Map.entry("testReceivers", Notifications.TestResults.class),
            Map.entry("showHook", HostReports.HookPage.class),
            Map.entry("showPower", HostReports.PowerPage.class),
            Map.entry("listDecisions", Decisions.class),
            Map.entry("health", Liveness.class));

    private static final Map<String, Class<?>> BODIES = Map.ofEntries(
            Map.entry("askStart", Requests.Start.class),
            Map.entry("askFence", Requests.Fence.class),
            Map.entry("evacuateHost", Requests.Evacuation.class),
            Map.entry("releaseHost", Requests.Release.class),
            Map.entry("drainHost", Requests.DrainChange.class),
            Map.entry("resumeHost", Requests.DrainChange.class),
            Map.entry("returnVms", RecoveryApi.ReturnBody.class),
            Map.entry("reportReboot", Requests.RebootReport.class),
            Map.entry("migrateVm", Requests.Migration.class),
            Map.entry("balanceVm", Balance.Step.class),
            Map.entry("setVmPolicy", PolicyChange.class),
            Map.entry("retryVm", Requests.Retry.class),
            Map.entry("forgetVm", RecoveryApi.ForgetBody.class),
            Map.entry("startVm", Requests.VmStart.class),
            Map.entry("shutDownVm", Stopping.TimedRequest.class),
            Map.entry("stopVm", Stopping.PlainRequest.class),
            Map.entry("shutDownCell", Stopping.TimedRequest.class),
            Map.entry("cancelCellShutdown", Stopping.PlainRequest.class),
            Map.entry("confirmDead", Requests.Confirmation.class),
            Map.entry("fenceHost", Requests.HostFence.class),
            Map.entry("trustDevices", Requests.DeviceTrust.class),
            Map.entry("changeMember", Requests.MemberChange.class),
            Map.entry("holdCell", Requests.Hold.class),
            Map.entry("releaseHold", Requests.HoldRelease.class),
            Map.entry("changeClass", Requests.ClassChange.class),
            Map.entry("endPermit", Requests.PermitEnd.class),
            Map.entry("redeemPermit", Requests.Redemption.class));

    private record PolicyChange(
            @JsonUnwrapped VmPolicy policy, @JsonUnwrapped PolicyBody resolved) {}

    private static JsonNode contract() {
        try {
            return new JsonMapper().readTree(ApiDocument.load().json());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<JsonNode> operations() {
        return CONTRACT.get("paths")
                .valueStream()
                .flatMap(path ->
                        Stream.of("get", "post", "put", "patch", "delete").map(path::path))
                .filter(JsonNode::isObject)
                .toList();
    }

    @Test
    void thePolicyInForceShowsEveryPolicyField() {
        assertThat(ApiJson.fields(Policy.class)).isEqualTo(ApiJson.fields(VmPolicy.class));
    }

    @Test
    void everyOperationNamesItsRole() {
        assertThat(operations())
                .hasSizeGreaterThan(40)
                .allSatisfy(operation -> assertThat(operation.path("x-role").asText())
                        .as(operation.path("operationId").asText())
                        .isIn("public", "read", "gate", "operate"));
    }

    @Test
    void everyAnswerHasTheFieldsOfItsRecord() {
        SchemaCheck check = new SchemaCheck(CONTRACT);
        List<String> untyped = new ArrayList<>();
        for (JsonNode operation : operations()) {
            String id = operation.get("operationId").asText();
            operation.get("responses").properties().forEach(response -> {
                JsonNode schema = check.resolved(response.getValue()).at("/content/application~1json/schema");
                Class<?> type = ANSWERS.getOrDefault(id + " " + response.getKey(), ANSWERS.get(id));
                if (schema.isMissingNode()) {
                    return;
                }
                if (type == null) {
                    untyped.add(id);
                } else {
                    check.answer(id, type, schema);
                }
            });
        }
        check.answer("Problem", Problem.class, CONTRACT.at("/components/schemas/Problem"));
        assertThat(check.differences()).isEmpty();
        assertThat(untyped).containsExactlyInAnyOrder("showWithheldActions", "contractJson");
    }

    @Test
    void everyRequestBodyHasTheFieldsOfItsRecord() {
        SchemaCheck check = new SchemaCheck(CONTRACT);
        List<String> untyped = new ArrayList<>();
        for (JsonNode operation : operations()) {
            String id = operation.get("operationId").asText();
            JsonNode schema = operation.at("/requestBody/content/application~1json/schema");
            if (BODIES.containsKey(id)) {
                check.request(id, BODIES.get(id), schema);
            } else if (!schema.isMissingNode()) {
                untyped.add(id);
            }
        }
        assertThat(check.differences()).isEmpty();
        assertThat(untyped).containsExactly("askStarts");
    }

    @Test
    void aRecordThatDiffersFromItsSchemaIsFound() {
        record Other(
                long token,
                int suspect,
                long counter,
                String claimer,
                @Nullable String stage,
                String extra) {}
        SchemaCheck check = new SchemaCheck(CONTRACT);
        check.answer("Claim", Other.class, CONTRACT.at("/components/schemas/Claim"));
        assertThat(check.differences())
                .contains(
                        "Claim.suspect is not integer",
                        "Claim.stage may be null",
                        "Claim.extra is not in the schema",
                        "Claim.rung is not in the record");
    }
}
