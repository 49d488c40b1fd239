package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.fake.FakeAgent;
import io.quorumfence.coordinator.fake.FakeRecovery;
import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.Part;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Calls the routes of a real coordinator in a fixed order, through a failover, and keeps each answer. */
final class ApiTour {
    private static final VmId RUNS = new VmId(new UUID(7, 1));
    private static final VmId ENDED = new VmId(new UUID(7, 2));
    private static final VmId IGNORED = new VmId(new UUID(7, 3));

    private final Map<String, JsonObject> answers = new LinkedHashMap<>();
    private final Rig rig;
    private String base;

    private ApiTour(Rig rig) {
        this.rig = rig;
        base = rig.url();
    }

    /** The status and body of each answer, by the name of its step. */
    static Map<String, JsonObject> answers(Path directory) {
        try (Rig rig = new Rig(directory)) {
            ApiTour tour = new ApiTour(rig);
            tour.prepare();
            tour.reading();
            tour.starts();
            tour.changes();
            tour.recovery();
            tour.failover();
            return tour.answers;
        }
    }

    private void prepare() {
        rig.cell.run("h1", RUNS);
        JsonObject ignored = json("{'vm':'%s','class':'ignore','by':'ann','why':'scratch','awaited':[]}", IGNORED);
        for (FakeAgent agent : rig.cell.agents()) {
            agent.statusEdit = status -> {
                status.getJsonObject("record").put("exemptions", List.of(ignored));
                status.getJsonArray("vms").forEach(vm -> ((JsonObject) vm).put("declared", "best-effort"));
                if (agent.host().value().equals("h3")) {
                    status.put("alerts", List.of(json("{'code':'certificate','text':'expires','sinceMs':5}")));
                    status.put("cluster", json("{'state':'joined','hosts':['h3'],'locksHeld':['h1']}"));
                    JsonObject h1 = status.getJsonArray("hosts").getJsonObject(0);
                    if (h1.getBoolean("suspected")) {
                        h1.put("work", json("{'stage':'mailing','promises':['h2'],'detail':''}"));
                        h1.put("lastRefusal", "lock-held: h2 has it");
                    }
                }
                return status;
            };
        }
        Map<String, JsonObject> pages = rig.cell.agent("h2").pages;
        pages.put(
                "/v1/hook",
                json(
                        "{'v':1,'mode':'enforce','enforces':true,'trouble':'','installed':['/etc/hook'],'allowed':4,"
                                + "'refused':1,'refusals':[{'vm':'%s','why':'no','agoMs':3}]}",
                        RUNS));
        pages.put("/v1/power", json("{'devices':[{'host':'h1','ok':true,'power':'on','detail':'','agoMs':9}]}"));
        pages.put("/v1/shadow", json("{'v':1,'withheld':[]}"));
        rig.cell.agent("h2").calls.put("/v1/release", body -> Optional.of(new JsonObject()));
        for (String text : List.of("vm-1", "locksHeld", "\"verdict\":\"degraded\"")) {
            await("/v1/hosts", text);
        }
        await("/v1/hosts/h2", "\"keeper\"");
        await("/v1/vms/classes", "scratch");
        await("/v1/vms/classes", RUNS.toString());
    }

    private void reading() {
        for (String path : List.of(
                "/v1/hosts",
                "/v1/hosts/h1",
                "/v1/hosts/h3",
                "/v1/hosts/h9",
                "/v1/vms/classes",
                "/v1/hook",
                "/v1/power",
                "/v1/shadow",
                "/v1/cloudstack",
                "/v1/recovery",
                "/v1/whoami",
                "/health")) {
            get("at rest", path);
        }
    }

    private void starts() {
        String ask = "{'vm':'%s','lastHost':'h1','destination':'h2','requestId':'%s','wait':'30s'}";
        post("refused", "/v1/start-requests", json(ask, RUNS, "r1"));
        post("allowed", "/v1/start-requests", json(ask, ENDED, "r2").put("cell", "lab1"));
        post("conflict", "/v1/start-requests", json(ask, RUNS, "r2"));
        post("bad", "/v1/start-requests", json("{'vm':7}"));
        post("redeemed", "/v1/permits/1/redeem", json("{'vm':'%s'}", ENDED));
        await("/v1/hosts", "REDEEMED");
        get("redeemed", "/v1/start-requests/r2");
        post("redeemed", "/v1/permits/1/end", json("{'by':'ann'}"));
        post("idle", "/v1/permits/1/end", json("{'by':'ann','idle':true}"));
        post("ended", "/v1/permits/1/end", json("{'by':'ann'}"));
        await("/v1/hosts", "ENDED");
        post("refused", "/v1/fence-requests", json("{'host':'h1','requestId':'f1','wait':'30s'}"));
        post("absent", "/v1/fence-requests", json("{'host':'h1','vm':'%s','requestId':'f2','wait':'30s'}", ENDED));
        post(
                "refused",
                "/v1/start-requests/batch",
                json(
                        "{'wait':'30s','requests':[{'vm':'%s','lastHost':'h1','destination':'h2','requestId':'r3'},"
                                + "{'vm':'%s','lastHost':'h1','destination':'h3','requestId':'r2'}]}",
                        RUNS, RUNS));
        keep("DELETE /v1/start-requests/r3", rig.delete("/v1/start-requests/r3"));
        get("cancelled", "/v1/start-requests/r3");
    }

    private void changes() {
        post("ignore", "/v1/vms/" + IGNORED + "/class", json("{'class':'ignore','by':'ann','why':'scratch'}"));
        post("remove", "/v1/members/h3", json("{'wish':'remove','by':'ann','why':'sold'}"));
        post("add", "/v1/members/h9", json("{'wish':'add','by':'ann','why':'bought'}"));
        post("done", "/v1/hosts/h2/release", json("{'by':'ann','why':'repaired'}"));
        rig.cell
                .agents()
                .forEach(agent -> agent.calls.put(
                        "/v1/hosts/h2/power/trust",
                        body -> Optional.of(JsonObject.of("host", "h2", "wasDistrusted", false))));
        post("asked", "/v1/hosts/h2/power/trust", json("{'by':'ann','why':'new firmware'}"));
        post("answers", "/v1/hosts/h1/evacuations", json("{'destinations':['h2']}"));
    }

    private void recovery() {
        try (FakeRecovery cell = new FakeRecovery(rig)) {
            base = cell.url();
            cell.shutOff = List.of("spare");
            cell.publish("web", "h2", List.of(), entry -> entry);
            cell.publish("db", "h2", List.of(Part.of("path /local/db.img", Part.Use.DISK)), entry -> entry);
            await("/v1/hosts/h2", "\"survives\":0");
            await("/v1/recovery", "at-risk");
            get("planned", "/v1/plan?lose=h2");
            get("unset", "/v1/vms/web/policy");
            post("set", "/v1/vms/web/policy", json("{'priority':3,'hosts':['h2','h3'],'apart':['front']}"));
            post("running", "/v1/vms/web/retry", new JsonObject());
            post("running", "/v1/vms/web/forget", new JsonObject());
            post("empty", "/v1/hosts/h3/drain", json("{'by':'ann','why':'firmware'}"));
            await("/v1/recovery", "spare");
            post("restricted", "/v1/vms/web/policy", json("{'hosts':[]}"));
            await("/v1/hosts", "\"atRisk\":1");
            get("drained", "/v1/recovery");
            post("drained", "/v1/hosts/h3/resume", new JsonObject());
        }
        base = rig.url();
    }

    private void failover() {
        rig.cell.powerLoss("h1");
        await("/v1/hosts/h1", "mailing");
        Waits.until("both suspect h1", () -> !rig.get("/v1/hosts/h1").body().contains("\"suspected\":false"));
        String ask = "{'vm':'%s','lastHost':'h1','destination':'h2','requestId':'r4','wait':'1s'}";
        post("pending", "/v1/start-requests", json(ask, RUNS));
        rig.delete("/v1/start-requests/r4");
        post("pending", "/v1/fence-requests", json("{'host':'h1','requestId':'f3','wait':'1s'}"));
        JsonObject incarnation = new JsonObject(rig.get("/v1/hosts/h1").body()).getJsonObject("life");
        JsonObject dead = json("{'host':'h1','counter':1,'by':'ann','why':'unplugged'}")
                .put("bootId", incarnation.getString("bootId"));
        post("stale", "/v1/hosts/h1/confirm-dead", dead.copy().put("counter", 2));
        rig.cell.provenByTime("h1", "h2");
        await("/v1/hosts/h1", "proven-gone");
        await("/v1/hosts/h1", "\"own\":null");
        get("fenced", "/v1/fence-requests/f3?wait=30s");
        post("fenced", "/v1/hosts/h1/evacuations", json("{'destinations':['h2'],'requestId':'e','wait':'30s'}"));
        await("/v1/hosts/h1", "GRANTED");
        get("fenced", "/v1/hosts/h1");
        get("fenced", "/v1/hosts");
        await("/v1/decisions?limit=1", "\"ALLOW\",\"reason\":\"time\"");
        get("fenced", "/v1/decisions?limit=1");
        get("fenced", "/v1/events?kind=fenced");
        get("fenced", "/v1/events?kind=refuse&limit=1&vm=" + RUNS);
        await("/v1/audit?limit=1", "evacuations");
        get("fenced", "/v1/audit?limit=1");
    }

    private static JsonObject json(String form, Object... values) {
        return new JsonObject(String.format(form.replace('\'', '"'), values));
    }

    private void await(String path, String text) {
        Waits.until(
                path + " has " + text,
                () -> rig.send(base, "GET", path, "", "").body().contains(text));
    }

    private void get(String step, String path) {
        keep("GET " + path + " " + step, rig.send(base, "GET", path, "", ""));
    }

    private void post(String step, String path, JsonObject body) {
        keep("POST " + path + " " + step, rig.send(base, "POST", path, body.encode(), "application/json"));
    }

    private void keep(String step, HttpResponse<String> answer) {
        answers.put(step, JsonObject.of("status", answer.statusCode(), "body", new JsonObject(answer.body())));
    }
}
