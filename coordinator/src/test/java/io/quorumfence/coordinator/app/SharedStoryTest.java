package io.quorumfence.coordinator.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.access.AccessConfig;
import io.quorumfence.coordinator.access.Authenticator;
import io.quorumfence.coordinator.access.PeerTokens;
import io.quorumfence.coordinator.access.Role;
import io.quorumfence.coordinator.cell.TlsFiles;
import io.quorumfence.coordinator.config.Configs;
import io.quorumfence.coordinator.config.CoordinatorConfig;
import io.quorumfence.coordinator.config.TlsCheck;
import io.quorumfence.coordinator.fake.FakeAgent;
import io.quorumfence.coordinator.fake.FakeCell;
import io.quorumfence.coordinator.fake.FakeRecovery;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.SecuredCoordinator;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.coordinator.peers.Peers;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.VmEntry;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Several real coordinators with recovery, TLS and tokens, before fake agents. */
@EnabledIfSystemProperty(named = "qf.test.tier", matches = "nightly")
class SharedStoryTest {
    @TempDir
    Path directory;

    private CoordinatorConfig config(Rig rig, String name) {
        TlsFiles server = rig.authority.files("localhost");
        return Configs.with(
                Configs.recovering(
                        rig.config(name + ".db"),
                        Map.of(FakeCell.CELL, RecoverySettings.standard(RecoverySettings.Mode.RESTART))),
                new AccessConfig(
                        new AccessConfig.ServerTls(server.certificate(), server.key()),
                        directory.resolve("tokens"),
                        null,
                        Map.of(),
                        Role.READ,
                        500));
    }

    @Test
    void aCoordinatorThatWasDownTellsTheSameStory() {
        try (Rig rig = new Rig(directory);
                SecuredCoordinator secured = new SecuredCoordinator(rig, directory, 500);
                ListedCoordinators all = new ListedCoordinators(directory)) {
            BiFunction<String, String, String> get = reader(secured, all);
            Function<String, String> story = name -> get.apply(name, "/v1/incidents")
                    + get.apply(name, "/v1/events?limit=1000")
                    + new JsonObject(get.apply(name, "/v1/vms/web")).getValue("steps");
            FakeRecovery agents = new FakeRecovery(rig);
            // Its own coordinator is not in the list, and must not win the race.
            agents.close();
            VmId vm = agents.publish("web", "h1", List.of(), entry -> entry);
            rig.cell.names.put(vm, "web");
            rig.cell.run("h1", vm);
            for (String name : List.of("a", "b", "c")) {
                all.start(name, config(rig, name));
                Waits.until(
                        "it has looked",
                        () -> get.apply(name, "/v1/peer/reports").contains("host-up"));
            }

            all.stop("a");
            rig.cell.powerLoss("h1");
            Waits.until("h1 is suspected", () -> get.apply("b", "/v1/incidents").contains("not fenced yet"));
            Waits.until(
                    "both ask",
                    () -> Stream.of("b", "c")
                            .allMatch(name -> get.apply(name, "/v1/decisions").contains("PENDING")));
            restart(rig, agents, vm);
            Waits.until(
                    "b and c agree",
                    () -> story.apply("b").contains("1 VM was running again")
                            && story.apply("b").equals(story.apply("c")));
            String steps = new JsonObject(get.apply("b", "/v1/vms/web"))
                    .getJsonArray("steps")
                    .encode();
            assertThat(get.apply("b", "/v1/decisions") + get.apply("c", "/v1/decisions"))
                    .containsPattern("permit-exists|vm-seen-elsewhere|CANCELLED");

            all.stop("b");
            all.start("a", config(rig, "a"));
            rig.cell.boot("h1");
            Waits.until(
                    "a and c agree",
                    () -> story.apply("a").contains("h1 is back")
                            && story.apply("a").equals(story.apply("c")));
            assertThat(story.apply("a")).endsWith(steps).doesNotContain("refuse", "Stop the VM");
            assertThat(new JsonArray(steps))
                    .extracting(step -> ((JsonObject) step).getString("kind"))
                    .containsExactly("failed", "suspected", "fenced", "allow", "vm-moved");
            assertThat(get.apply("a", "/v1/incidents")).containsOnlyOnce("outcome");
        }
    }

    private static BiFunction<String, String, String> reader(SecuredCoordinator secured, ListedCoordinators all) {
        HttpClient http = secured.client(null);
        return (name, path) -> http.sendAsync(
                        SecuredCoordinator.request(
                                all.url(name),
                                "GET " + path,
                                "",
                                "Authorization",
                                "Bearer " + secured.secret(Role.READ)),
                        HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }

    private static void restart(Rig rig, FakeRecovery agents, VmId vm) {
        rig.cell.provenByTime("h1", "h2");
        Waits.until("a permit is open", () -> !rig.cell.record().openPermits(vm).isEmpty());
        FakeAgent host = rig.cell.agent(
                rig.cell.record().openPermits(vm).get(0).destination().value());
        VmEntry.Location at =
                new VmEntry.Location(host.host(), host.incarnation().bootId(), 2);
        agents.change(vm, entry -> entry.started(at, entry.profile()));
        host.vms().add(vm);
    }

    @Test
    void onlyAListedCoordinatorWithATrustedCertificateMayRead() {
        try (Rig rig = new Rig(directory);
                SecuredCoordinator other = new SecuredCoordinator(rig, directory, 500)) {
            URI address = URI.create(other.url());
            PeerTokens tokens = new Authenticator(Configs.OPEN).peers();
            Peers trusting = new Peers(rig.vertx, TlsCheck.peerAuthorities(rig.config("a.db")), tokens, List.of());
            assertThat(failure(trusting.get(address, "/v1/peer/reports"))).isEqualTo("HTTP 401");
            assertThat(failure(trusting.get(URI.create(other.url().replace("localhost", "127.0.0.1")), "/v1/peer")))
                    .containsPattern("SSL|subject alternative");
            assertThat(failure(new Peers(rig.vertx, List.of(), tokens, List.of()).get(address, "/v1/peer")))
                    .containsPattern("SSL|PKIX");
        }
    }

    private static String failure(Future<?> call) {
        return Waits.on(call.map("none").otherwise(Throwable::getMessage));
    }
}
