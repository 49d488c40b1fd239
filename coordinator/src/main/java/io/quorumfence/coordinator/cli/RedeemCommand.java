package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.cell.AgentAddress;
import io.quorumfence.coordinator.cell.AgentCalls;
import io.quorumfence.coordinator.cell.AgentLimits;
import io.quorumfence.coordinator.cell.TlsFiles;
import io.quorumfence.coordinator.cell.core.PermitAnswer;
import io.quorumfence.coordinator.cell.core.PermitAnswer.Decided;
import io.quorumfence.coordinator.cell.core.PermitAnswer.NoAnswer;
import io.quorumfence.coordinator.cell.core.PermitAnswer.Rejected;
import io.quorumfence.coordinator.cell.core.VmUuid;
import io.quorumfence.coordinator.gate.VerdictViews;
import io.quorumfence.coordinator.protocol.Permit;
import io.quorumfence.coordinator.protocol.Receipts;
import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.coordinator.protocol.json.ApiJson;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.vertx.core.Vertx;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code qf redeem}: through the coordinator, or directly at the agent with a certificate of the cell. */
@Command(
        name = "redeem",
        description = "Redeems a permit on its destination's agent, right before the VM is started. Exit code 0"
                + " redeemed: start it now; anything else: do not start it.")
final class RedeemCommand extends Subcommand {
    private static final Pattern PATH = Pattern.compile("/v1/permits/([1-9][0-9]{0,17})/redeem");
    /** Only a backstop: the agent ends its own wait, by the storage latency that it measures. */
    private static final long LIMIT_MS = 600_000;

    @Parameters(
            paramLabel = "PERMIT",
            description = "the permit's number; or its redeemUrl, with --host, --ca, --certificate and --key")
    private URI url;

    @Option(names = "--host", paramLabel = "HOST", description = "the host the certificate must name")
    private String host;

    @Option(names = "--vm", required = true, paramLabel = "UUID")
    private String vm;

    @Option(names = "--ca", paramLabel = "FILE", description = "the cell's authority, PEM")
    private Path ca;

    @Option(names = "--certificate", paramLabel = "FILE", description = "the caller's, PEM")
    private Path certificate;

    @Option(names = "--key", paramLabel = "FILE", description = "the caller's, PKCS8 PEM")
    private Path key;

    @Override
    int run() {
        boolean byNumber = url.toString().matches("[0-9]+");
        long agentOptions =
                Stream.of(host, ca, certificate, key).filter(Objects::nonNull).count();
        if (agentOptions != (byNumber ? 0 : 4)) {
            throw new CliFault(
                    Exit.USAGE,
                    "a redeemUrl needs --host, --ca, --certificate and --key; a permit's number takes none of them");
        }
        Permit permit = byNumber ? throughCoordinator() : atAgent();
        Text.print(
                qf,
                ApiJson.object(permit),
                List.of("REDEEMED permit " + permit.id() + ": start VM " + vm + " on host " + permit.destination()
                        + " now"));
        return Exit.OK;
    }

    private Permit throughCoordinator() {
        CoordinatorClient.Answer answer =
                qf.client().post("/v1/permits/" + url + "/redeem", new Requests.Redemption(vm));
        if (answer.status() == 200) {
            return answer.value(Receipts.PermitChanged.class).permit();
        }
        CliFault fault = answer.fault();
        throw new CliFault(
                answer.status() == 409 ? Exit.REFUSED : fault.exit(),
                "NOT redeemed, do not start the VM: " + fault.getMessage());
    }

    private Permit atAgent() {
        AgentAddress agent = agent();
        long permit = permit();
        PermitAnswer answer = redeem(agent, permit, vmId(), files());
        if (answer instanceof Decided decided && decided.permit().stage() == PermitStage.REDEEMED) {
            return VerdictViews.permit(decided.permit());
        }
        throw refusal(answer);
    }

    private static CliFault refusal(PermitAnswer answer) {
        if (answer instanceof Rejected no) {
            return new CliFault(
                    no.retryable() ? Exit.UNAVAILABLE : Exit.REFUSED,
                    "NOT redeemed, do not start the VM: " + no.code() + ": " + no.detail());
        }
        if (answer instanceof NoAnswer none) {
            String doubt = none.mayHaveBeenDone() ? "; it may have been redeemed anyway: redeem again to find out" : "";
            return new CliFault(Exit.UNAVAILABLE, "NOT redeemed, do not start the VM: " + none.why() + doubt);
        }
        if (answer instanceof PermitAnswer.NotKnown old) {
            return new CliFault(
                    Exit.UNAVAILABLE, "NOT redeemed, do not start the VM: the agent is too old: " + old.why());
        }
        return new CliFault(Exit.REFUSED, "NOT redeemed, do not start the VM: the permit has ended");
    }

    private static PermitAnswer redeem(AgentAddress agent, long permit, VmId vmId, TlsFiles files) {
        Vertx vertx = Vertx.vertx();
        try {
            AgentCalls calls =
                    new AgentCalls(vertx, files, new AgentLimits(5_000, LIMIT_MS, LIMIT_MS, 1), System::nanoTime);
            return calls.redeem(agent, permit, vmId)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(2 * LIMIT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new NoAnswer("interrupted", true);
        } catch (ExecutionException | TimeoutException e) {
            return new NoAnswer(String.valueOf(e.getMessage()), true);
        } finally {
            vertx.close();
        }
    }

    private AgentAddress agent() {
        if (!"https".equals(url.getScheme()) || url.getHost() == null || url.getPort() < 0) {
            throw new CliFault(Exit.USAGE, "'" + url + "' must be like https://10.77.1.2:7443/v1/permits/7/redeem");
        }
        try {
            // The cell's name is only for messages: the certificate says who answers.
            return new AgentAddress(
                    new CellId("any"), new HostId(host), url.getHost().replaceAll("[\\[\\]]", ""), url.getPort());
        } catch (IllegalArgumentException e) {
            throw new CliFault(Exit.USAGE, String.valueOf(e.getMessage()));
        }
    }

    private long permit() {
        Matcher form = PATH.matcher(String.valueOf(url.getPath()));
        if (!form.matches()) {
            throw new CliFault(Exit.USAGE, "'" + url + "' does not end with /v1/permits/NUMBER/redeem");
        }
        return Long.parseLong(form.group(1));
    }

    private VmId vmId() {
        try {
            return VmUuid.parse(vm).orElseGet(() -> VmId.of(vm));
        } catch (IllegalArgumentException e) {
            throw new CliFault(Exit.USAGE, String.valueOf(e.getMessage()));
        }
    }

    private TlsFiles files() {
        for (Path file : new Path[] {ca, certificate, key}) {
            if (!Files.isReadable(file)) {
                throw new CliFault(Exit.USAGE, file + " is not a readable file");
            }
            // The TLS library would read a file of any size.
            Credentials.text(file);
        }
        return new TlsFiles(ca, certificate, key);
    }
}
