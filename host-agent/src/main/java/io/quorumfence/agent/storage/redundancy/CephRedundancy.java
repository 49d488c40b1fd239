package io.quorumfence.agent.storage.redundancy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.agent.host.ProgramRun;
import io.quorumfence.config.RemoteStorage;
import io.quorumfence.model.Redundancy;
import io.quorumfence.model.message.Phrases;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Asks Ceph, through the {@code ceph} command, whether this host's daemons may stop. One thread uses it. */
final class CephRedundancy {
    static final String NAME = "Ceph";

    private static final Duration LIMIT = Duration.ofSeconds(15);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String MANUAL = "docs/reference/storages.md#storage-on-the-hosts";

    /** The exit codes of a refusal by {@code ok-to-stop}: EBUSY, and EAGAIN while some states are unknown. */
    private static final Set<Integer> REFUSED = Set.of(16, 11);

    private static final int DENIED = 13;

    /** The Ceph user that the agent has already, or else the default one. */
    record Login(String conf, String user, Optional<String> keyring) {
        static Login of(AgentConfig config) {
            return config.cell().storages().stream()
                    .flatMap(storage -> storage.remote().orElse(null) instanceof RemoteStorage.Rados rados
                            ? Stream.of(new Login(rados.cephConf(), rados.user(), rados.keyring()))
                            : Stream.empty())
                    .findFirst()
                    .or(() -> config.blocklisting()
                            .map(guard -> new Login(
                                    guard.cephConf().toString(),
                                    guard.user(),
                                    guard.keyring().map(Path::toString))))
                    .orElse(new Login("/etc/ceph/ceph.conf", "quorumfence", Optional.empty()));
        }
    }

    private record Answer(int spare, String why) {}

    private final Login login;

    /** The OSDs and the map for which {@link #osds} holds as long as all placement groups are clean. */
    private String askedFor = "";

    private Answer osds = new Answer(0, "");

    CephRedundancy(Login login) {
        this.login = login;
    }

    /** @param daemons as {@link CephDaemons#find} names them */
    Optional<Redundancy> ask(List<String> daemons) throws IOException {
        JsonNode status = json(ceph(Set.of(), "status"));
        List<String> states = items(status.at("/pgmap/pgs_by_state"))
                .map(group -> group.path("state_name").asText())
                .toList();
        Answer osd = osds(ids(daemons, "osd."), status, states);
        Answer mds = metadataServers(ids(daemons, "mds."), status);
        Answer answer = mds.spare() < osd.spare() ? mds : osd;
        long degraded = status.at("/pgmap/degraded_objects").asLong();
        Redundancy.Resync resync =
                degraded > 0 && states.stream().anyMatch(state -> state.matches(".*(recover|backfill).*"))
                        ? new Redundancy.Resync(degraded, "objects")
                        : null;
        List<String> quorum =
                items(status.path("quorum_names")).map(JsonNode::asText).toList();
        long own = ids(daemons, "mon.").stream().filter(quorum::contains).count();
        int monitors =
                status.at("/monmap/num_mons").asInt(status.at("/monmap/mons").size());
        int spareMonitors = own == 0 ? Integer.MAX_VALUE : (int) ((quorum.size() - (monitors / 2 + 1)) / own);
        int spare = Math.min(answer.spare(), spareMonitors);
        String why = answer.spare() == 0
                ? answer.why()
                : "its monitors would lose their quorum, which has " + quorum.size() + " of " + monitors;
        return spare == Integer.MAX_VALUE ? Optional.empty() : Optional.of(Redundancy.of(NAME, spare, why, resync));
    }

    private Answer osds(List<String> ids, JsonNode status, List<String> states) throws IOException {
        if (ids.isEmpty()) {
            return new Answer(Integer.MAX_VALUE, "");
        }
        boolean isClean = states.stream().allMatch(state -> state.startsWith("active+clean"));
        String question = isClean ? ids + " " + status.path("osdmap") : "";
        if (question.isEmpty() || !question.equals(askedFor)) {
            askedFor = "";
            ProgramRun run = okToStop("osd", ids);
            osds = run.code() == 0 ? new Answer(isClean ? spareCopies() : 1, "") : new Answer(0, refusal(run));
            askedFor = run.code() == 0 ? question : "";
        }
        return osds;
    }

    private Answer metadataServers(List<String> ids, JsonNode status) throws IOException {
        if (ids.isEmpty()) {
            return new Answer(Integer.MAX_VALUE, "");
        }
        ProgramRun run = okToStop("mds", ids);
        return run.code() == 0
                ? new Answer(Math.max(1, status.at("/fsmap/up:standby").asInt() / ids.size()), "")
                : new Answer(0, "CephFS needs its metadata server: " + refusal(run));
    }

    private ProgramRun okToStop(String kind, List<String> ids) throws IOException {
        return ceph(
                REFUSED,
                Stream.concat(Stream.of(kind, "ok-to-stop"), ids.stream()).toArray(String[]::new));
    }

    private int spareCopies() throws IOException {
        return items(json(ceph(Set.of(), "osd", "pool", "ls", "detail")))
                .mapToInt(pool -> Math.max(
                        1, pool.path("size").asInt() - pool.path("min_size").asInt()))
                .min()
                .orElse(1);
    }

    private static String refusal(ProgramRun run) {
        JsonNode report = MissingNode.getInstance();
        try {
            report = JSON.readTree(run.out());
        } catch (JsonProcessingException beforePacific) {
            // Its message follows.
        }
        int stopping = report.findPath("bad_become_inactive").size();
        return stopping > 0
                ? Phrases.count(stopping, "placement group") + " would stop serving"
                : run.complaint().replaceFirst(".*Error E\\w+: ", "");
    }

    private static List<String> ids(List<String> daemons, String prefix) {
        return daemons.stream()
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()))
                .toList();
    }

    private static Stream<JsonNode> items(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false);
    }

    private static JsonNode json(ProgramRun run) throws IOException {
        try {
            return JSON.readTree(run.out());
        } catch (JsonProcessingException e) {
            throw new IOException("the ceph command printed no JSON", e);
        }
    }

    /** @param expected the exit codes, besides 0, that are an answer */
    private ProgramRun ceph(Set<Integer> expected, String... command) throws IOException {
        List<String> words = new ArrayList<>(List.of("ceph", "--conf", login.conf(), "--id", login.user()));
        login.keyring().ifPresent(keyring -> words.addAll(List.of("--keyring", keyring)));
        words.addAll(List.of("--log-file", "/dev/null", "--format", "json"));
        words.addAll(List.of(command));
        ProgramRun run = ProgramRun.of(words, "", LIMIT);
        if (run.code() != 0 && !expected.contains(run.code())) {
            throw new IOException(failure(run, !command[0].equals("osd")));
        }
        return run;
    }

    private String failure(ProgramRun run, boolean askedMonitors) {
        if (run.err().startsWith("Cannot run program")) {
            return "the program ceph is missing; install ceph-common";
        }
        if (run.code() < 0) {
            return (askedMonitors ? "its monitors do" : "its manager does") + " not answer; see ceph status";
        }
        String user = "client." + login.user();
        return run.code() == DENIED && run.err().contains("EACCES")
                ? user + " may not ask; add mon 'allow r' and mgr 'allow r' to its capabilities, as in " + MANUAL
                : "ceph fails as " + user + " with " + login.conf() + "; give the host that user's key, as in "
                        + MANUAL;
    }
}
