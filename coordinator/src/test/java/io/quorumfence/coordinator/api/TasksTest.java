package io.quorumfence.coordinator.api;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.FakeRecovery;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.coordinator.protocol.Problem;
import io.quorumfence.coordinator.protocol.Task;
import io.quorumfence.coordinator.protocol.VmCatalog;
import io.quorumfence.coordinator.protocol.VmStory;
import io.quorumfence.coordinator.protocol.json.ApiReader;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Machine;
import io.quorumfence.model.recovery.VmEntry;
import io.quorumfence.model.recovery.VmFailure;
import io.quorumfence.model.recovery.VmOrigin;
import io.quorumfence.testkit.Extended;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the API tells of operators' requests afterwards, on a real coordinator with fake agents. */
@Extended
class TasksTest {
    @SuppressWarnings("NullAway.Init")
    private Rig rig;

    @SuppressWarnings("NullAway.Init")
    private FakeRecovery cell;

    @BeforeEach
    void start(@TempDir Path directory) {
        rig = new Rig(directory);
        cell = new FakeRecovery(rig);
    }

    @AfterEach
    void close() {
        cell.close();
        rig.close();
    }

    private <T extends Record> T get(String path, Class<T> type) {
        return ApiReader.read(
                new JsonObject(rig.send(cell.url(), "GET", path, "", "").body()), type);
    }

    private HttpResponse<String> post(String path, String body) {
        return rig.send(cell.url(), "POST", path, body.replace('\'', '"'), "application/json");
    }

    private VmId running(String name) {
        VmId vm = cell.publish(name, "h1", List.of(), entry -> entry);
        rig.cell.names.put(vm, name);
        rig.cell.run("h1", vm);
        Waits.until(
                "the catalog has " + name,
                () -> get("/v1/catalog", VmCatalog.class).toString().contains(vm.toString()));
        return vm;
    }

    private List<Task> tasks(String query) {
        return get("/v1/tasks" + query, Task.TaskList.class).tasks();
    }

    private Task await(String id, Task.State state) {
        Waits.until(
                id + " is " + state,
                () -> tasks("").stream().anyMatch(task -> task.id().equals(id) && task.state() == state));
        return tasks("").stream()
                .filter(task -> task.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    private void move(VmId vm, String from, String to) {
        rig.cell.agent(from).vms().remove(vm);
        cell.move(vm, to, VmOrigin.Cause.MAINTENANCE);
        rig.cell.run(to, vm);
    }

    @Test
    void aMigrationIsListedUntilItHasFailed() {
        VmId vm = running("web");
        String id = post("/v1/vms/web/migrate", "{'host': 'h2', 'by': 'ann', 'why': 'noise'}")
                .headers()
                .firstValue("Quorumfence-Intent")
                .orElseThrow();

        Task open = await(id, Task.State.OPEN);
        assertThat(List.of(open.title(), requireNonNull(open.vm()).name(), open.by(), open.why()))
                .containsExactly("Migrate to h2", "web", "ann", "noise");
        assertThat(tasks("")).as("it is not listed as a return too").hasSize(1);

        cell.change(vm, entry -> entry.aborted(new HostId("h2"), VmFailure.Abort.OPERATOR, "by hand"));
        assertThat(await(id, Task.State.FAILED).text()).startsWith("Not carried out: it stays on h1");
    }

    @Test
    void aDrainIsDoneOnlyWhenTheHostIsEmptyAndAResumeWhenItsVmsAreBack() {
        VmId vm = running("web");
        post("/v1/vms/web/policy", "{'hosts': ['h1']}");
        post("/v1/hosts/h1/drain", "{'by': 'ann', 'why': 'new fans'}");
        assertThat(await("drain-h1", Task.State.BLOCKED).text())
                .isEqualTo("The drain is blocked. 1 VM has yet to leave: web.");

        post("/v1/vms/web/policy", "{'hosts': []}");
        await("drain-h1", Task.State.OPEN);
        move(vm, "h1", "h2");
        await("drain-h1", Task.State.DONE);

        post("/v1/hosts/h1/resume", "{'returnVms': true}");
        await("return-" + vm + "-h1", Task.State.OPEN);
        await("resume-h1", Task.State.OPEN);
        move(vm, "h2", "h1");
        await("resume-h1", Task.State.DONE);
    }

    @Test
    void theLimitDropsOnlyTasksThatHaveEnded() {
        running("web");
        List.of("h1", "h2", "h3").forEach(host -> post("/v1/hosts/" + host + "/drain", "{}"));
        await("drain-h2", Task.State.DONE);
        await("drain-h3", Task.State.DONE);

        assertThat(tasks("?limit=1")).extracting(Task::id).containsExactly("drain-h1", "drain-h3");
    }

    @Test
    void eachChangeOfAPolicyIsInTheHistoryOfItsVm() {
        VmId vm = running("web");
        post("/v1/vms/web/policy", "{'priority': 5, 'hosts': ['h1', 'h2'], 'maxRestarts': 3}");
        post("/v1/vms/web/policy", "{'priority': 5}");
        post("/v1/vms/web/policy", "{'hosts': []}");

        assertThat(get("/v1/vms/" + vm, VmStory.class).steps())
                .filteredOn(step -> step.kind().equals("policy-changed"))
                .extracting(VmStory.Step::text)
                .containsExactly(
                        "An operator changed its policy. Priority: 5 (was 0). Allowed hosts: h1, h2 (was any).",
                        "An operator changed its policy. Allowed hosts: any (was h1, h2).");
    }

    @Test
    void aRefusedPolicyNamesTheFieldAtFault() {
        running("web");
        String answer = post("/v1/vms/web/policy", "{'priority': 5, 'resetAfter': 'soon', 'apart': ['a']}")
                .body();

        assertThat(ApiReader.read(new JsonObject(answer), Problem.class).field())
                .isEqualTo("resetAfter");
    }

    @Test
    void theCatalogHasEachPolicyOnceAndTellsTransientVms() {
        VmId first = running("web1");
        VmId second = running("web2");
        Machine stored = new Machine(new HostId("h1"), "digest", List.of(), false, false, null, false, List.of());
        VmId db = cell.publish("db", "h1", List.of(), entry -> entry.described(entry.profile(), stored));
        VmId gone = cell.publish("gone", "h1", List.of(), entry -> entry.ended(VmEntry.State.STOPPED));
        VmId last = running("last");
        post("/v1/vms/db/policy", "{'priority': 9}");

        VmCatalog catalog = get("/v1/catalog", VmCatalog.class);
        assertThat(catalog.policies())
                .extracting(same -> same.policy().priority() + " " + same.vms())
                .containsExactlyInAnyOrder("0 " + List.of(first, second, last), "9 " + List.of(db));
        assertThat(catalog.transientVms()).contains(first.toString()).doesNotContain(db.toString(), gone.toString());
    }
}
