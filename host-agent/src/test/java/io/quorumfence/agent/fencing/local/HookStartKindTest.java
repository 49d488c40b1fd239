package io.quorumfence.agent.fencing.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.ReplyRouter;
import io.quorumfence.agent.hook.HookDisks;
import io.quorumfence.agent.hook.HookServer;
import io.quorumfence.agent.hook.HookSocket;
import io.quorumfence.config.Hook;
import io.quorumfence.config.HookMode;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The real hook tells a live migration from other starts, and shows the agent each start's disks. */
@Timeout(60)
class HookStartKindTest {
    private static final VmId VM = VmId.of("5f000000-0000-4000-8000-00000000abcd");
    private static final String XML = "<domain><uuid>" + VM + "</uuid><devices/></domain>";

    @TempDir
    private Path dir;

    private final ReplyRouter replies = new ReplyRouter(Long.MIN_VALUE);
    private final List<String> questions = new CopyOnWriteArrayList<>();
    private final List<Long> admittedNs = new CopyOnWriteArrayList<>();
    private volatile Optional<String> diskRefusal = Optional.empty();
    private volatile boolean isSupersededMeanwhile;
    private volatile List<String> resolved = List.of();
    private volatile String shown = "";
    private HookServer server;

    private record Ended(int code, String text) {}

    private final class Disks implements HookDisks {
        @Override
        public Optional<String> refusal(VmId vm, boolean incoming, Start start) throws IOException {
            shown = start.xml();
            Path link = Files.createSymbolicLink(dir.resolve("link"), Path.of("in"));
            resolved = List.of(start.resolve(link.toString()), start.resolve("/dev/null"), start.resolve("/a\nfree"));
            return diskRefusal;
        }

        @Override
        public void admitted(VmId vm, long limitNs) {
            admittedNs.add(limitNs);
        }

        @Override
        public void released(VmId vm) {
            questions.add("released");
        }
    }

    @BeforeEach
    void serve() {
        Hook hook = new Hook(HookMode.ENFORCE, Duration.ofSeconds(10));
        server = new HookServer(
                dir,
                dir.resolve("hook"),
                hook,
                this::admit,
                this::guard,
                new Disks(),
                () -> 0,
                replies,
                System::nanoTime);
        server.start();
        HookSocket.await(dir);
        HookSocket.confineLibvirt(dir);
    }

    @AfterEach
    void close() {
        server.close();
    }

    private Optional<ReplyCommand> guard(RequestObservation.StartAsked asked) {
        return isSupersededMeanwhile && !questions.isEmpty()
                ? Optional.of(new ReplyCommand.ReplyRefused(asked.reply(), "definition-superseded", "old", false))
                : Optional.empty();
    }

    private void admit(Observation observation) {
        if (observation instanceof RequestObservation asked) {
            questions.add(
                    asked instanceof RequestObservation.StartAsked start
                            ? (start.incoming() ? "reserve" : "start")
                            : "arrival");
            replies.deliver(new ReplyCommand.ReplyAdmitted(asked.reply(), VM, 17, 50));
        }
    }

    private Ended hook(String operation, String xml) throws Exception {
        Process process = new ProcessBuilder(
                        Natives.program("qf-hook").toString(),
                        "--conf",
                        dir.resolve("hook").toString(),
                        "v1",
                        operation,
                        operation.equals("release") ? "end" : "begin",
                        "-")
                .redirectInput(Files.writeString(dir.resolve("in"), xml).toFile())
                .redirectErrorStream(true)
                .start();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Ended(process.waitFor(), text);
    }

    private Path libvirtWrites(String directory, String name, String text) throws IOException {
        return Files.writeString(Files.createDirectories(dir.resolve(directory)).resolve(name), text);
    }

    @Test
    void aTicketMakesOneStartAnArrivalAlsoWhileAnotherVmIsDefined() throws Exception {
        String marked = hook("migrate", XML).text();
        assertThat(questions).isEmpty();
        libvirtWrites("etc/libvirt/qemu", "v10.xml.new", "");

        hook("start", marked);
        hook("start", marked);

        assertThat(questions).containsExactly("reserve", "arrival", "start");
        assertThat(admittedNs).as("a migration evicts no lock holder").hasSize(1);
    }

    @Test
    void aStoredDefinitionVoidsTheTicketEvenIfItIsRemovedAgain() throws Exception {
        String marked = hook("migrate", XML).text();
        Files.delete(libvirtWrites("etc/libvirt/qemu", "v1.xml.new", marked));

        hook("start", marked);

        assertThat(questions).containsExactly("start");
        assertThat(hook("started", marked).code()).isZero();
    }

    @Test
    void aDefinitionThatIsSupersededWhileTheCoreDecidesIsRefused() throws Exception {
        isSupersededMeanwhile = true;

        assertThat(hook("start", XML).text()).contains("definition-superseded");
        assertThat(admittedNs).as("a refused start evicts no lock holder").isEmpty();
    }

    @Test
    void aDefinitionCanBeCopiedWithoutAnAgent() throws Exception {
        server.close();
        Ended copied = hook("migrate", XML);

        assertThat(copied.code()).isZero();
        assertThat(hook("start", copied.text()).text()).contains("no-answer");
    }

    @ParameterizedTest
    @CsvSource({"migration in, 0", "start, 1"})
    void anArrivalIsEndedIfLibvirtReceivesNoMigration(String job, int code) throws Exception {
        String marked = hook("migrate", XML).text();
        hook("start", marked);
        libvirtWrites("run/libvirt/qemu", "v1.xml", "<job async='" + job + "'/><domain ><title> async='migration in'");

        assertThat(hook("started", marked).code()).isEqualTo(code);
    }

    @Test
    void tpmStateThatTheDestinationAlreadySeesOutlivesARefusal() throws Exception {
        String xml = XML.replace("<devices/>", "<tpm><backend type='emulator' version='2.0'/></tpm>");
        assertThat(hook("migrate", xml).text()).doesNotContain("persistent_state");
        Files.createDirectories(dir.resolve("var/lib/libvirt/swtpm/" + VM));

        assertThat(hook("migrate", hook("migrate", xml).text()).text())
                .contains("<backend type='emulator' persistent_state='yes' version='2.0'/>");
    }

    @Test
    void aDiskInUseIsRefusedInOneLineBeforeAnyOwnership() throws Exception {
        String xml = XML.replace("<devices/>", "<disk type='file'/>".repeat(30_000));
        diskRefusal = Optional.of("VM b\u00fcro\nallow 1 " + "\u00fc".repeat(2_000));

        Ended ended = hook("start", xml);
        hook("release", xml);

        assertThat(resolved).containsExactly(dir.resolve("in").toRealPath().toString(), "", "");
        assertThat(shown).isEqualTo(xml);
        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.text())
                .contains("disk-in-use: VM b\u00fcro allow 1", "\u00fc. Nothing was changed")
                .hasLineCount(1);
        assertThat(questions).containsExactly("released");
        assertThat(server.answers().refused()).isEqualTo(1);
    }
}
