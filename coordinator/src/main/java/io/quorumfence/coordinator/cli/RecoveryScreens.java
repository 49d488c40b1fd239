package io.quorumfence.coordinator.cli;

import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;

/** What the recovery commands share: their call and their output. */
final class RecoveryScreens {
    private RecoveryScreens() {}

    static Qf root(CommandSpec spec) {
        return (Qf) spec.root().userObject();
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    static JsonObject post(Qf qf, String path, JsonObject body) {
        CoordinatorClient.Answer answer = qf.client().post(path, body, Duration.ZERO);
        if (answer.status() == 200) {
            return answer.body();
        }
        throw answer.status() == 409
                ? new CliFault(Exit.REFUSED, printable(answer.text("code") + ": " + answer.text("detail")))
                : CoordinatorClient.fault(answer);
    }

    static void print(Qf qf, JsonObject answer, List<String> lines) {
        (qf.wantsJson() ? List.of(answer.encodePrettily()) : lines).forEach(qf.out()::println);
        qf.out().flush();
    }

    static boolean isStuck(JsonObject vm) {
        return Set.of("blocked", "held").contains(vm.getString("state"));
    }

    static String name(JsonObject vm) {
        return printable(vm.getString("name"));
    }

    static String reason(JsonObject vm) {
        return printable((vm.getString("code").isEmpty() ? "" : vm.getString("code") + ": ") + vm.getString("detail"));
    }

    static List<String> table(List<JsonObject> vms) {
        Table table = new Table().row("VM", "HOST", "STATE", "TO", "REASON");
        vms.forEach(vm -> table.row(
                name(vm), vm.getString("host"), vm.getString("state"), vm.getString("destination", "-"), reason(vm)));
        return vms.isEmpty() ? List.of() : table.lines();
    }

    private static String printable(String text) {
        return text.replaceAll("\\p{Cntrl}", "?");
    }
}
