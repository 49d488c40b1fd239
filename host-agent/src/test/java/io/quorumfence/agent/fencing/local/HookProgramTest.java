package io.quorumfence.agent.fencing.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.ReplyRouter;
import io.quorumfence.agent.hook.HookServer;
import io.quorumfence.agent.hook.HookSocket;
import io.quorumfence.config.Hook;
import io.quorumfence.config.HookMode;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.model.observation.RequestObservation.StartAsked;
import io.quorumfence.testkit.Facility;
import io.quorumfence.testkit.ProcessTableLock;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The real hook against the real socket; the core behind it is played. Without its last look at the barrier, without
 * the word that it leaves when no agent runs, and with break-glass that is not used up, the test of each was red.
 */
class HookProgramTest {
    private static final VmId VM = VmId.of("5f000000-0000-4000-8000-00000000abcd");
    private static final String XML = "<domain type='qemu'><name>v1</name>\n<uuid>" + VM + "</uuid></domain>\n";

    @TempDir
    private Path dir;

    private final ReplyRouter replies = new ReplyRouter(Long.MIN_VALUE);
    private final BlockingQueue<Observation> seen = new LinkedBlockingQueue<>();
    private Function<RequestObservation, ReplyCommand> core =
            asked -> new ReplyCommand.ReplyAdmitted(asked.reply(), VM, 17, 50);
    private HookServer server;
    private List<String> launcher = List.of();
    private Duration deadline = Duration.ofSeconds(30);

    private record Ended(int code, String err, long millis) {}

    @BeforeEach
    void nobodyAnswersYet() {
        server = server(HookMode.OFF);
    }

    @AfterEach
    void close() {
        server.close();
    }

    private HookServer server(HookMode mode) {
        return new HookServer(
                dir,
                dir.resolve("hook"),
                new Hook(mode, deadline),
                this::inbox,
                asked -> Optional.empty(),
                HookSocket.ANY_DISKS,
                () -> 0,
                replies,
                System::nanoTime);
    }

    private void inbox(Observation observation) {
        seen.add(observation);
        if (observation instanceof RequestObservation asked) {
            ReplyCommand reply = core.apply(asked);
            if (reply != null) {
                replies.deliver(reply);
            }
        }
    }

    private void serve(HookMode mode) {
        server = server(mode);
        server.start();
        HookSocket.await(dir);
        Await.until("it answers", () -> call("--show").code == 0);
        HookSocket.confineLibvirt(dir);
    }

    private Ended call(String... words) {
        return callWith("", words);
    }

    private Ended start() {
        return callWith(XML, "v1", "start", "begin", "-");
    }

    private Ended callWith(String input, String... words) {
        try {
            List<String> command = new ArrayList<>(List.of(
                    Natives.program("qf-hook").toString(),
                    "--conf",
                    dir.resolve("hook").toString()));
            command.addAll(0, launcher);
            command.addAll(Arrays.asList(words));
            long began = System.nanoTime();
            Process process = new ProcessBuilder(command)
                    .redirectOutput(dir.resolve("out").toFile())
                    .start();
            try (OutputStream to = process.getOutputStream()) {
                to.write(input.getBytes(java.nio.charset.StandardCharsets.UTF_8));
            } catch (IOException e) {
                assertThat(input).as("a hook that reads nothing").isNotNull();
            }
            String err = new String(process.getErrorStream().readAllBytes());
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            return new Ended(process.exitValue(), err, (System.nanoTime() - began) / 1_000_000);
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void withoutAnAgentThatEverAskedForItNothingIsRefused() {
        assertThat(start().code()).isZero();
        assertThat(Files.exists(dir.resolve("hook"))).isFalse();
    }

    @Test
    void aConfiguredHostRefusesWithoutItsFile() {
        Facility.NAMESPACES.require();
        String configure = "mount -t tmpfs none /etc && mkdir /etc/quorumfence && touch /etc/quorumfence/agent.yaml";
        launcher = List.of("unshare", "--mount", "sh", "-c", configure + " && exec \"$@\"", "sh");

        Ended refused = start();

        assertThat(refused.code()).isNotZero();
        assertThat(refused.err()).contains("start the agent, which rewrites it");
        assertThat(callWith(XML, "v1", "release", "end", "-").code()).isZero();
    }

    @Test
    void anEnforcingHostStartsWhatItsAgentAllows() throws IOException {
        serve(HookMode.ENFORCE);

        Closeable lock = ProcessTableLock.acquire();
        try (lock) {
            assertThat(start().code()).isZero();
        }
        assertThat(seen)
                .filteredOn(StartAsked.class::isInstance)
                .singleElement()
                .satisfies(one -> {
                    StartAsked asked = (StartAsked) one;
                    assertThat(asked.vm()).isEqualTo(VM);
                    assertThat(asked.incoming()).isFalse();
                    assertThat(asked.remains()).isZero();
                });
    }

    @Test
    void aRefusalIsOneLineForWhoeverAskedLibvirt() {
        core = asked -> new ReplyCommand.ReplyRefused(asked.reply(), "permit-exists", "h2 has it", true);
        serve(HookMode.ENFORCE);

        Ended ended = start();

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.err())
                .contains("VM v1 does not start here: permit-exists: h2 has it")
                .hasLineCount(1);
    }

    @Test
    void warnLetsPassAndLogs() {
        core = asked -> new ReplyCommand.ReplyRefused(asked.reply(), "permit-exists", "h2 has it", true);
        serve(HookMode.WARN);

        assertThat(start().code()).isZero();
    }

    @Test
    void deniedAccessPointsToTheDoctor() throws IOException {
        serve(HookMode.ENFORCE);
        if (Files.getAttribute(dir, "unix:uid").equals(0)) {
            launcher = List.of("setpriv", "--bounding-set=-all", "--inh-caps=-all");
        }
        Files.writeString(dir.resolve("barrier"), "token=1\n");
        for (String file : List.of("barrier", HookServer.SOCKET, "hook")) {
            Files.setPosixFilePermissions(dir.resolve(file), Set.of());

            Ended ended = start();

            assertThat(ended.code()).isEqualTo(1);
            assertThat(ended.err()).contains(file.equals(HookServer.SOCKET) ? "socket" : file, "SELinux", "qf doctor");
        }
    }

    @Test
    void anAgentThatIsGoneIsANo() {
        serve(HookMode.ENFORCE);
        server.close();

        Ended ended = start();

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.err()).contains("no-answer").doesNotContain("within");
    }

    @Test
    void anAgentThatIsSilentIsANoByTheDeadline() {
        deadline = Duration.ofSeconds(1);
        core = asked -> null;
        serve(HookMode.ENFORCE);

        Ended ended = start();

        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.millis()).isLessThan(10_000);
        assertThat(ended.err()).contains("no-answer");
    }

    @Test
    void aShellsBarrierThatIsNewerThanTheAnswerRefuses() throws IOException {
        serve(HookMode.ENFORCE);

        Files.writeString(dir.resolve("barrier"), "token=49\n");
        assertThat(start().code()).isZero();
        Files.writeString(dir.resolve("barrier"), "token=50\n");
        assertThat(start().code()).isEqualTo(1);
        Files.writeString(dir.resolve("barrier"), "?");
        assertThat(start().code()).isEqualTo(1);
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource({
        "prepare, begin",
        "started, begin",
        "stopped, end",
        "reconnect, begin",
        "attach, begin",
        "restore, begin"
    })
    void whatStartsNoProcessIsNobodysQuestion(String operation, String part) {
        serve(HookMode.ENFORCE);
        server.close();

        assertThat(callWith(XML, "v1", operation, part, "-").code()).isZero();
    }

    /** Libvirt stops a running VM whose `reconnect` fails. Here not even /dev/null can be opened. */
    @ParameterizedTest(name = "{0} {1}: {2}")
    @CsvSource({"reconnect, begin, 0", "release, end, 0", "start, begin, 1", "migrate, begin, 1"})
    void aHookThatCannotBeginRefusesStartsOnly(String operation, String part, int code) throws Exception {
        String few = "exec <&- >&- 2>&-; ulimit -n 3; exec \"$@\"";
        String program = Natives.program("qf-hook").toString();
        Process hook = new ProcessBuilder("sh", "-c", few, "sh", program, "v1", operation, part, "-").start();

        assertThat(hook.waitFor()).isEqualTo(code);
    }

    @Test
    void aMigrationWhoseDefinitionCannotBeMarkedIsRefused() {
        serve(HookMode.ENFORCE);
        String huge = XML.replace("</domain>", "<!--" + "x".repeat(1_100_000) + "--></domain>");

        assertThat(callWith(huge, "v1", "migrate", "begin", "-").err()).contains("no-mark");
        assertThat(callWith(huge, "v1", "start", "begin", "-").code()).isZero();
    }

    @Test
    void brokenGlassIsUsedUpByTheStartAndNotByTheMigrationBeforeIt() {
        core = asked -> new ReplyCommand.ReplyRefused(asked.reply(), "no-source", "nobody has it", true);
        serve(HookMode.ENFORCE);
        call("--let", VM.toString(), "--for", "60", "--why", "h2 burnt down");

        assertThat(callWith(XML, "v1", "migrate", "begin", "-").code()).isZero();
        assertThat(start().code()).isZero();
        assertThat(start().code()).as("once").isEqualTo(1);
    }

    @Test
    void theEndOfAVmIsToldAndNeverRefused() {
        serve(HookMode.ENFORCE);
        assertThat(callWith(XML, "v1", "release", "end", "-").code()).isZero();
        assertThat(seen).hasAtLeastOneElementOfType(LocalObservation.VmReleased.class);

        server.close();
        seen.clear();
        serve(HookMode.ENFORCE);
        Await.until(
                "the next agent heard it, too",
                () -> seen.stream().anyMatch(LocalObservation.VmReleased.class::isInstance));

        server.close();
        seen.clear();
        assertThat(callWith(XML, "v1", "release", "end", "-").code()).isZero();
        assertThat(seen).isEmpty();
        serve(HookMode.ENFORCE);
        Await.until(
                "nobody heard it but the next agent",
                () -> seen.stream().anyMatch(LocalObservation.VmReleased.class::isInstance));
    }

    @Test
    void xmlWithoutAUuidIsANo() {
        serve(HookMode.ENFORCE);

        assertThat(callWith("<domain/>", "v1", "start", "begin", "-").err()).contains("no-uuid");
        assertThat(callWith("<uuid>short</uuid>", "v1", "start", "begin", "-").code())
                .isEqualTo(1);
    }

    @Test
    void whatTheAgentHasLeftIsReadWholeOrNotAtAll() throws IOException {
        serve(HookMode.ENFORCE);
        Files.writeString(dir.resolve("hook"), "mode=perhaps\n");

        assertThat(start().code()).isEqualTo(1);
        assertThat(callWith(XML, "v1", "release", "end", "-").code()).isZero();
    }

    @Test
    void brokenGlassLetsOneVmPassAndIsTold() {
        core = asked -> new ReplyCommand.ReplyRefused(asked.reply(), "permit-exists", "h2 has it", true);
        serve(HookMode.ENFORCE);
        assertThat(call("--let", VM.toString(), "--for", "60", "--why", "h2 burnt down")
                        .code())
                .isZero();

        assertThat(start().code()).isZero();
        String other = XML.replace("abcd", "abce");
        assertThat(callWith(other, "v2", "start", "begin", "-").code()).isEqualTo(1);
        assertThat(start().code()).as("once").isEqualTo(1);

        Await.until("it was told", () -> seen.stream().anyMatch(LocalObservation.GlassBroken.class::isInstance));
        assertThat(seen)
                .filteredOn(LocalObservation.GlassBroken.class::isInstance)
                .allSatisfy(one ->
                        assertThat(((LocalObservation.GlassBroken) one).what()).contains("h2 burnt down"));
    }

    @Test
    void brokenGlassDoesNotPassABarrierThatIsNewer() throws IOException {
        core = asked -> new ReplyCommand.ReplyRefused(asked.reply(), "agent-unfit", "claimed", true);
        serve(HookMode.ENFORCE);
        call("--let", VM.toString(), "--for", "60", "--why", "h2 burnt down");
        Files.writeString(dir.resolve("barrier"), "token=50\n");

        assertThat(start().code()).isEqualTo(1);
        call("--let", VM.toString(), "--for", "60", "--why", "and I know of the barrier");
        assertThat(start().code()).isZero();
    }

    @Test
    void glassThatWasBrokenWhileNoAgentRanIsToldByTheNextOne() {
        serve(HookMode.ENFORCE);
        server.close();
        call("--let", VM.toString(), "--for", "60", "--why", "the agent is down");
        assertThat(start().code()).isZero();
        assertThat(seen).noneMatch(LocalObservation.GlassBroken.class::isInstance);

        serve(HookMode.ENFORCE);

        Await.until("it was told", () -> seen.stream().anyMatch(LocalObservation.GlassBroken.class::isInstance));
    }

    @ParameterizedTest(name = "--for {0} --why {1}")
    @CsvSource({"0, because of it", "3601, because of it", "x, because of it", "60, no"})
    void glassIsBoundInTimeAndNamesItsReason(String seconds, String why) {
        serve(HookMode.ENFORCE);

        assertThat(call("--let", VM.toString(), "--for", seconds, "--why", why).code())
                .isEqualTo(64);
        core = asked -> new ReplyCommand.ReplyRefused(asked.reply(), "permit-exists", "h2 has it", true);
        assertThat(start().code()).isEqualTo(1);
    }
}
