package io.quorumfence.agent.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.HostId;
import io.quorumfence.testkit.Released;
import io.quorumfence.wire.api.StatusMessage;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What h1 concludes from its peers' revisions of the cell file. */
class CellFileWatchTest {
    private static final List<String> FIRST = List.of("1-a");
    private static final List<String> SECOND = List.of("1-a", "2-b");

    @TempDir
    private Path directory;

    private final Map<String, List<String>> peers = new HashMap<>(Map.of("h2", FIRST, "h3", FIRST));
    private CellFileWatch watch;

    @BeforeEach
    void allHaveTheFirst() throws IOException {
        keep(FIRST);
        watch = new CellFileWatch(
                new HostId("h1"),
                directory.resolve("cell.json"),
                List.of(new HostId("h2"), new HostId("h3")),
                peer -> Optional.ofNullable(peers.get(peer.value())).map(CellFileWatch.Revisions::new));
    }

    private void keep(List<String> ids) throws IOException {
        Files.writeString(
                directory.resolve("cell.json"),
                Json.encode(Map.of(
                        "text",
                        "",
                        "history",
                        ids.stream().map(id -> Map.of("id", id)).toList())));
    }

    private List<String> after(int looks) {
        IntStream.range(0, looks).forEach(any -> watch.look());
        return watch.alerts().stream().map(StatusMessage.Alert::text).toList();
    }

    @Test
    void aMissedRevisionRaisesTheAlertUntilItIsApplied() throws IOException {
        assertThat(after(9)).isEmpty();
        peers.put("h3", SECOND);
        assertThat(after(2)).as("while apply goes from host to host").isEmpty();
        assertThat(after(3))
                .containsExactly(
                        "h1 has revision 1-a of the cell file, and h3 has revision 2-b. Run qf cell apply on h3");

        keep(SECOND);
        assertThat(after(1)).as("h2 is behind, and says so itself").isEmpty();
    }

    @Test
    void theAlertStandsWhileAnyPeerConfirmsIt() {
        peers.putAll(Map.of("h2", SECOND, "h3", SECOND));
        after(4);
        peers.remove("h2");
        assertThat(after(1)).singleElement().asString().endsWith("on h3");
        peers.remove("h3");
        assertThat(after(1)).isEmpty();
    }

    @Test
    void filesThatWereChangedApartNeedAChoice() throws IOException {
        keep(List.of("1-a", "2-c"));
        peers.put("h2", SECOND);
        assertThat(after(5)).singleElement().asString().contains("Each has a change", "--overwrite");
    }

    @Test
    void readsTheCopyThatRelease04Kept() throws IOException {
        Files.delete(directory.resolve("cell.json"));
        Released.unpack("fe2305f0.zip", directory);
        peers.put("h2", List.of("1-e5d2f2ed", "2-18f5cde9", "3-c"));
        assertThat(after(4))
                .singleElement()
                .asString()
                .startsWith("h1 has revision 2-18f5cde9")
                .endsWith("on h2");
    }
}
