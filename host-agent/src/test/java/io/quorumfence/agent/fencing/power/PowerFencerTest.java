package io.quorumfence.agent.fencing.power;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.agent.config.PowerDevice;
import io.quorumfence.agent.fencing.local.Await;
import io.quorumfence.agent.fencing.local.Natives;
import io.quorumfence.agent.host.clock.RawClock;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PowerAction;
import io.quorumfence.model.PowerAnswer;
import io.quorumfence.model.command.LocalCommand.EndPower;
import io.quorumfence.model.command.LocalCommand.LookAtPower;
import io.quorumfence.model.command.LocalCommand.RunPower;
import io.quorumfence.model.observation.EffectObservation.PowerAnswered;
import io.quorumfence.model.observation.EffectObservation.PowerChecked;
import io.quorumfence.model.observation.EffectObservation.PowerEnded;
import io.quorumfence.model.observation.EffectObservation.PowerLooked;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.testkit.Extended;
import io.quorumfence.testkit.RetriedTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What comes of each way in which a fence agent can end; {@link FenceIpmilanTest} does it with a real one. */
class PowerFencerTest {
    private static final HostId HOST = new HostId("h3");
    private static final FenceToken TOKEN = new FenceToken(7);
    private final LinkedBlockingQueue<Observation> seen = new LinkedBlockingQueue<>();
    private final RawClock clock = new RawClock();
    private final AtomicLong skippedNs = new AtomicLong();

    @TempDir
    Path directory;

    /** Does what its parameter says for this action: exits with it, or hangs with a child in a session of its own. */
    @BeforeEach
    void agent() throws IOException {
        Path agent = directory.resolve("fence_test");
        Files.writeString(
                agent,
                "#!/bin/sh\nwhile read -r line; do case \"$line\" in action=*) action=${line#action=};;"
                        + " on=*) on=${line#on=};; off=*) off=${line#off=};;"
                        + " status=*) status=${line#status=};; esac; done\n"
                        + "echo \"$action\" >> " + directory + "/said\n"
                        + "eval \"do=\\$$action\"\n"
                        + "[ \"$do\" = hang ] && { setsid sleep 300 & echo $! > " + directory + "/child; sleep 300; }\n"
                        + "exit \"$do\"\n");
        Files.setPosixFilePermissions(agent, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.writeString(directory.resolve("said"), "");
    }

    private PowerDevice device(String off, String status) {
        return new PowerDevice(
                "fence_test", Map.of("off", off, "status", status, "on", "0"), "password", Optional.empty(), List.of());
    }

    private PowerFencer fencer(List<List<PowerDevice>> levels) {
        return new PowerFencer(spec(levels), clock, seen::add);
    }

    private PowerSpec spec(List<List<PowerDevice>> levels) {
        return new PowerSpec(
                Natives.program("qf-power"),
                directory,
                directory,
                Map.of(HOST, levels),
                Duration.ofSeconds(60),
                Duration.ofHours(1),
                Optional.empty());
    }

    private long in(long ms) {
        return clock.nowNs() + ms * 1_000_000;
    }

    private RunPower command(PowerAction action, long notAfterNs, long deadlineNs) {
        return new RunPower(1, 1, HOST, TOKEN, action, notAfterNs, deadlineNs);
    }

    private PowerAnswered next() {
        return (PowerAnswered) Await.<Observation>next(seen);
    }

    /** Levels are divided by '/', devices by '+', each is how its off or status ends. */
    private static List<String> parts(String text, String by) {
        return Arrays.asList(text.split(by));
    }

    @ParameterizedTest
    @CsvSource({
        "2, OFF",
        "0, ON",
        "1, UNKNOWN",
        "2+2, OFF",
        "2+0, ON",
        "2+1, UNKNOWN",
        "2/0, ON",
        "2/1, OFF",
        "1/2+2, OFF",
        "1/2+1, UNKNOWN"
    })
    void aHostIsOffWhenAWholeLevelSaysSoAndNobodyTheOpposite(String levels, PowerAnswer answer) {
        List<List<PowerDevice>> devices = parts(levels, "/").stream()
                .map(level -> parts(level, "\\+").stream()
                        .map(one -> device("1", one))
                        .toList())
                .toList();
        try (PowerFencer fencer = fencer(devices)) {
            fencer.run(command(PowerAction.STATUS, 0, in(60_000)));

            assertThat(next().answer()).isEqualTo(answer);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, ACCEPTED", "1, UNKNOWN", "0+0, ACCEPTED", "0+1, UNKNOWN", "1/0, ACCEPTED", "2/2, UNKNOWN"})
    void anOffIsAcceptedWhenAWholeLevelTakesIt(String levels, PowerAnswer answer) {
        List<List<PowerDevice>> devices = parts(levels, "/").stream()
                .map(level -> parts(level, "\\+").stream()
                        .map(one -> device(one, "1"))
                        .toList())
                .toList();
        try (PowerFencer fencer = fencer(devices)) {
            fencer.run(command(PowerAction.OFF, in(59_000), in(60_000)));

            assertThat(next().answer()).isEqualTo(answer);
        }
    }

    @Test
    void nothingIsAskedTooLate() throws IOException {
        try (PowerFencer fencer = fencer(List.of(List.of(device("0", "0"))))) {
            fencer.run(command(PowerAction.OFF, clock.nowNs() - 1, in(60_000)));

            assertThat(next().answer()).isEqualTo(PowerAnswer.NOT_STARTED);
        }
        assertThat(Files.readString(directory.resolve("said"))).isEmpty();
    }

    @RetriedTest(reason = "the fence agent must start its child before its 1 s expires")
    void whatHangsIsKilledWithAllItsChildrenBeforeTheAnswer() throws IOException {
        try (PowerFencer fencer = fencer(List.of(List.of(device("hang", "0"))))) {
            fencer.run(command(PowerAction.OFF, in(900), in(1_000)));

            assertThat(next().answer()).isEqualTo(PowerAnswer.UNKNOWN);
        }
        assertThat(isChildAlive()).isFalse();
    }

    private boolean isChildAlive() throws IOException {
        long pid = Long.parseLong(Files.readString(directory.resolve("child")).strip());
        return ProcessHandle.of(pid).isPresent();
    }

    @Test
    void anEndedClaimIsNeverAskedForAgain() throws IOException {
        try (PowerFencer fencer = fencer(List.of(List.of(device("hang", "0"))))) {
            fencer.run(command(PowerAction.OFF, in(59_000), in(60_000)));
            Await.until("it hangs", () -> Files.exists(directory.resolve("child")));
            Await.until(
                    "its child's number is there",
                    () -> directory.resolve("child").toFile().length() > 1);

            fencer.end(new EndPower(TOKEN, HOST, true));

            Observation first = Await.next(seen);
            Observation second = Await.next(seen);
            assertThat(List.of(first, second)).anyMatch(PowerEnded.class::isInstance);
            assertThat(isChildAlive()).isFalse();
            fencer.run(command(PowerAction.OFF, in(59_000), in(60_000)));
            assertThat(next().answer()).isEqualTo(PowerAnswer.NOT_STARTED);
        }
        assertThat(Files.readString(directory.resolve("said"))).isEqualTo("off\n");
    }

    @RetriedTest(reason = "the fence agent must start its child before its 1.5 s expire")
    void theNextAgentProcessWaitsForTheLastOnesCall() throws Exception {
        Process last = new ProcessBuilder(
                        Natives.program("qf-power").toString(),
                        "--lock",
                        directory.resolve("power-h3.lock").toString(),
                        "--not-after",
                        Long.toString(in(5_000)),
                        "--deadline",
                        Long.toString(in(1_500)),
                        "--",
                        directory.resolve("fence_test").toString())
                .start();
        last.getOutputStream().write("action=off\noff=hang\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
        last.getOutputStream().close();
        Await.until("it hangs", () -> directory.resolve("child").toFile().length() > 1);
        try (PowerFencer fencer = fencer(List.of(List.of(device("0", "0"))))) {
            fencer.end(new EndPower(TOKEN, HOST, true));

            assertThat(Await.<Observation>next(seen)).isEqualTo(new PowerEnded(TOKEN, true));
            assertThat(isChildAlive()).isFalse();
        }
        assertThat(last.waitFor()).isZero();
    }

    @Test
    void aSecretGoesDownThePipeOnly() throws IOException {
        Path agent = directory.resolve("fence_test");
        Files.writeString(
                agent,
                "#!/bin/sh\ntr '\\0' ' ' </proc/$$/cmdline >" + directory + "/args\nenv >" + directory + "/env\ncat >"
                        + directory + "/in\necho planted-word\nexit 2\n");
        PowerDevice device = new PowerDevice(
                "fence_test", Map.of(), "password", Optional.empty(), List.of("/bin/echo", "planted-word"));
        try (PowerFencer fencer = fencer(List.of(List.of(device)))) {
            fencer.run(command(PowerAction.STATUS, 0, in(60_000)));

            assertThat(next().toString()).doesNotContain("planted").contains("OFF");
        }
        assertThat(Files.readString(directory.resolve("in"))).isEqualTo("action=status\npassword=planted-word\n");
        assertThat(Files.readString(directory.resolve("args"))).doesNotContain("planted");
        assertThat(Files.readString(directory.resolve("env"))).doesNotContain("planted");
    }

    /** With the spans of the core: not-after is at most one suspicion time away, the call has eight seconds. */
    @RetriedTest(reason = "the second device must be asked within 3 s")
    void theSecondLevelIsAskedWhenTheFirstHangs() throws IOException {
        Path pdu = directory.resolve("fence_pdu");
        Files.writeString(pdu, "#!/bin/sh\ncat >/dev/null; echo pdu >> " + directory + "/said\nexit 0\n");
        Files.setPosixFilePermissions(pdu, PosixFilePermissions.fromString("rwxr-xr-x"));
        PowerDevice second = new PowerDevice("fence_pdu", Map.of(), "password", Optional.empty(), List.of());
        try (PowerFencer fencer = fencer(List.of(List.of(device("hang", "1")), List.of(second)))) {
            fencer.run(command(PowerAction.OFF, in(3_000), in(8_000)));

            assertThat(next().answer()).isEqualTo(PowerAnswer.ACCEPTED);
            assertThat(Files.readString(directory.resolve("said"))).contains("pdu");
        }
    }

    private PowerAnswer ask(PowerFencer fencer, PowerAction action, long beginMs, long endMs) {
        fencer.run(command(action, in(beginMs), in(endMs)));
        return next().answer();
    }

    private List<String> said() throws IOException {
        return Files.readAllLines(directory.resolve("said"));
    }

    @Test
    void onlyTheLevelThatGotAnOffIsSwitchedOnAgain() throws IOException {
        try (PowerFencer fencer = fencer(List.of(List.of(device("0", "0")), List.of(device("1", "0"))))) {
            assertThat(ask(fencer, PowerAction.ON, 60_000, 60_000)).isEqualTo(PowerAnswer.NOT_STARTED);
            ask(fencer, PowerAction.STATUS, 0, 60_000);
            assertThat(ask(fencer, PowerAction.OFF, 60_000, 60_000)).isEqualTo(PowerAnswer.ACCEPTED);
            assertThat(ask(fencer, PowerAction.ON, 60_000, 60_000)).isEqualTo(PowerAnswer.ACCEPTED);
            assertThat(said()).filteredOn(action -> action.startsWith("o")).containsExactly("off", "on");
        }
    }

    @Test
    void aLevelThatGaveNoStatusDoesNotHoldUpTheNextOne() {
        try (PowerFencer fencer = fencer(List.of(List.of(device("hang", "1")), List.of(device("0", "0"))))) {
            ask(fencer, PowerAction.STATUS, 0, 60_000);
            assertThat(ask(fencer, PowerAction.OFF, 300_000, 300_000)).isEqualTo(PowerAnswer.ACCEPTED);
        }
    }

    @Test
    void aCallThatIsStoppedBeforeItBeginsRunsNoFenceAgent() throws IOException {
        PowerDevice device = device("0", "0");
        DeviceCall call = new DeviceCall(spec(List.of(List.of(device))), device, directory.resolve("lock"), clock);

        call.stop();

        assertThat(call.run(PowerAction.OFF, in(59_000), in(60_000)))
                .isEqualTo(DeviceAnswer.notBegun("not started: cancelled"));
        assertThat(said()).isEmpty();
    }

    /** The held lock keeps qf-power at its beginning, where SIGTERM still ends it at once. */
    @Test
    void aCallThatIsStoppedAsItBeginsDoesNotWaitForItsDeadline() throws IOException {
        Process holder = new ProcessBuilder(
                        "flock", "--no-fork", directory + "/power-h3.lock", "sh", "-c", "echo; exec cat")
                .start();
        try (PowerFencer fencer = fencer(List.of(List.of(device("0", "0"))))) {
            assertThat(holder.getInputStream().read()).isEqualTo('\n');
            fencer.run(command(PowerAction.OFF, in(300_000), in(300_000)));
            Await.until(
                    "qf-power runs",
                    () -> ProcessHandle.current()
                            .children()
                            .anyMatch(p -> p.info().commandLine().orElse("").contains("qf-power --lock " + directory)));

            fencer.end(new EndPower(TOKEN, HOST, true));

            PowerAnswered answered = next();
            assertThat(answered.answer()).isEqualTo(PowerAnswer.UNKNOWN);
            assertThat(answered.evidence()).endsWith("fence_test: cancelled before it answered");
            holder.destroy();
            assertThat(Await.<Observation>next(seen)).isEqualTo(new PowerEnded(TOKEN, true));
            assertThat(said()).isEmpty();
        } finally {
            holder.destroy();
        }
    }

    /** Its metadata is that of a real fence agent. */
    private PowerSpec checked(String status, Duration timeout, Duration window) throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/usr/sbin/fence_ipmilan")), "skipped: fence-agents is not installed");
        Files.writeString(
                directory.resolve("fence_test"),
                "#!/bin/sh\ngrep -q metadata && exec fence_ipmilan -o metadata\n" + status + "\n");
        PowerDevice device = new PowerDevice("fence_test", Map.of(), "password", Optional.empty(), List.of());
        return new PowerSpec(
                Natives.program("qf-power"),
                directory,
                directory,
                Map.of(HOST, List.of(List.of(device))),
                timeout,
                Duration.ofHours(1),
                Optional.of(window));
    }

    @Test
    void theCheckSaysWhenTheWatchdogsProofLeavesNoTimeForAnOff() throws IOException {
        PowerChecked seen =
                PowerFencer.lookOnce(checked("sleep 0.3", Duration.ofSeconds(60), Duration.ofMillis(500)), HOST, clock);
        assertThat(seen.ok()).isTrue();
        assertThat(seen.detail()).contains("an off cannot be sent in time", "only 0.5 s are left");
    }

    @Test
    void theCheckFailsWhenAnOffWouldOutlastTheTimeout() throws IOException {
        Duration timeout = Duration.ofSeconds(4);
        assertThat(PowerFencer.lookOnce(checked("sleep 2.1", timeout, Duration.ofMinutes(1)), HOST, clock)
                        .ok())
                .isFalse();
    }

    @Test
    void aWorkingDeviceIsCheckedAgainOnlyAfterAHostFellSilent() throws Exception {
        Duration minute = Duration.ofMinutes(1);
        try (PowerFencer fencer = new PowerFencer(checked("exit 0", minute, minute), clock, seen::add)) {
            assertThat(fencer.lookWhereDue()).containsExactly(HOST);
            assertThat(Await.<Observation>next(seen)).isInstanceOf(PowerChecked.class);
            assertThat(fencer.lookWhereDue()).isEmpty();
            fencer.look(new LookAtPower(HOST, 1));
            assertThat(Await.<Observation>next(seen)).isInstanceOf(PowerLooked.class);
            assertThat(fencer.lookWhereDue()).containsExactly(HOST);
            assertThat(Await.<Observation>next(seen)).isInstanceOf(PowerChecked.class);
        }
    }

    private PowerFencer skipping(PowerSpec spec) {
        return new PowerFencer(spec, () -> clock.nowNs() + skippedNs.get(), seen::add);
    }

    private void skip(Duration time) {
        skippedNs.addAndGet(time.toNanos());
    }

    /** The checks of two outlets of one unit. The script has the outlet's number in $plug. */
    private PowerSpec outlets(String script) throws IOException {
        Files.writeString(directory.resolve("fence_test"), """
                #!/bin/sh
                cd %s
                eval "$(cat)"
                [ "$action" != metadata ] || exec echo '<parameter name="ip"/><parameter name="plug"/>'
                %s
                """.formatted(directory, script));
        Function<String, List<List<PowerDevice>>> outlet = plug -> List.of(List.of(new PowerDevice(
                "fence_test", Map.of("ip", "127.0.0.1", "plug", plug), "password", Optional.empty(), List.of())));
        return new PowerSpec(
                Natives.program("qf-power"),
                directory,
                directory,
                Map.of(HOST, outlet.apply("3"), new HostId("h4"), outlet.apply("4")),
                Duration.ofMinutes(1),
                Duration.ofMinutes(1),
                Optional.empty());
    }

    /** One round of checks, and then a minute passes. Tells which hosts passed. */
    private List<HostId> round(PowerFencer fencer) {
        List<HostId> passed = new ArrayList<>();
        for (int left = fencer.lookWhereDue().size(); left > 0; left--) {
            PowerChecked checked = (PowerChecked) Await.<Observation>next(seen);
            if (checked.ok()) {
                passed.add(checked.host());
            }
        }
        skip(Duration.ofMinutes(1));
        return passed;
    }

    /** The minute of each login, while all checks fail. */
    private List<Integer> failingLogins(PowerFencer fencer, int minutes) {
        List<Integer> logins = new ArrayList<>();
        for (int now = 0; now < minutes; now++) {
            assertThat(round(fencer)).isEmpty();
            while (logins.size() < directory.resolve("logins").toFile().length()) {
                logins.add(now);
            }
        }
        return logins;
    }

    private PowerSpec failingUntilRepaired() throws IOException {
        String script = "cd " + directory + "; echo >>logins; [ -e repaired ]";
        return checked(script, Duration.ofMinutes(1), Duration.ofMinutes(1));
    }

    @Test
    void thePauseDoublesAfterEachFailedLoginUpToALimit() throws IOException {
        try (PowerFencer fencer = skipping(failingUntilRepaired())) {
            assertThat(failingLogins(fencer, 45)).containsExactly(0, 1, 3, 7, 15, 30);
            Files.createFile(directory.resolve("repaired"));
            assertThat(round(fencer)).containsExactly(HOST);
        }
    }

    @Test
    void aCheckByHandEndsThePauseOnlyIfItSucceeds() throws IOException {
        PowerSpec spec = failingUntilRepaired();
        try (PowerFencer fencer = skipping(spec)) {
            failingLogins(fencer, 8);
            assertThat(PowerFencer.lookOnce(spec, HOST, clock).ok()).isFalse();
            Files.createFile(directory.resolve("repaired"));
            assertThat(round(fencer)).isEmpty();
            assertThat(PowerFencer.lookOnce(spec, HOST, clock).ok()).isTrue();
            assertThat(round(fencer)).containsExactly(HOST);
        }
    }

    @Test
    void aQueryOfTheCoreDoesNotWaitAndItsAnswerEndsThePause() throws IOException {
        try (PowerFencer fencer = skipping(failingUntilRepaired())) {
            failingLogins(fencer, 8);
            Files.createFile(directory.resolve("repaired"));
            fencer.look(new LookAtPower(HOST, 1));
            assertThat(((PowerLooked) Await.<Observation>next(seen)).answer()).isEqualTo(PowerAnswer.ON);
            assertThat(round(fencer)).containsExactly(HOST);
        }
    }

    @Test
    void theOutletsOfOneAccountShareAPause() throws IOException {
        try (PowerFencer fencer = skipping(outlets("echo >>logins; exit 1"))) {
            assertThat(failingLogins(fencer, 7)).containsExactly(0, 0, 2, 6);
        }
    }

    @Test
    void wrongOutletsDoNotKeepAWorkingOneFromItsCheck() throws IOException {
        List<PowerDevice> outlets = Stream.of("1", "2", "3")
                .map(plug -> new PowerDevice(
                        "fence_test", Map.of("ip", "127.0.0.1", "plug", plug), "password", Optional.empty(), List.of()))
                .toList();
        LoginPauses pauses = new LoginPauses(spec(List.of(outlets)));
        long endNs = Duration.ofMinutes(2).toNanos();
        pauses.failed(outlets.get(0), 0);
        pauses.failed(outlets.get(0), 0);
        assertThat(outlets).filteredOn(one -> pauses.holdsBack(one, 0)).containsExactly(outlets.get(0));
        pauses.answered(outlets.get(2));
        pauses.failed(outlets.get(0), 0);
        pauses.failed(outlets.get(1), 0);
        assertThat(outlets).allMatch(one -> pauses.holdsBack(one, 0));
        assertThat(outlets).filteredOn(one -> !pauses.holdsBack(one, endNs)).containsExactly(outlets.get(2));
    }

    @Test
    void checksTakeTurnsAtOneAddress() throws IOException {
        try (PowerFencer fencer = skipping(outlets("mkdir session || exit 1; sleep 0.5; rmdir session"))) {
            fencer.lookWhereDue();
            assertThat(List.of(Await.<Observation>next(seen), Await.<Observation>next(seen)))
                    .allMatch(one -> one instanceof PowerChecked checked && checked.ok());
        }
    }

    @Test
    void aCheckGivesWayToAFenceAndIsRepeatedAfterIt() throws IOException {
        String script = "[ $action = off ] || [ -e child ] || { echo $$ >child; exec sleep 300; }";
        try (PowerFencer fencer = skipping(outlets(script))) {
            fencer.lookWhereDue();
            Await.until(
                    "a check hangs", () -> directory.resolve("child").toFile().length() > 1);
            fencer.run(command(PowerAction.OFF, in(59_000), in(60_000)));
            assertThat(next().answer()).isEqualTo(PowerAnswer.ACCEPTED);
            skip(Duration.ofMinutes(1));
            assertThat(List.of(Await.<Observation>next(seen), Await.<Observation>next(seen)))
                    .allMatch(one -> one instanceof PowerChecked checked && checked.ok());
            assertThat(isChildAlive()).isFalse();
        }
    }

    @Test
    void anOffThatWasBegunAndStoppedIsNotSaidToBeNotStarted() throws IOException {
        try (PowerFencer fencer = fencer(List.of(List.of(device("hang", "0"))))) {
            fencer.run(command(PowerAction.OFF, in(59_000), in(60_000)));
            Await.until("it hangs", () -> directory.resolve("child").toFile().length() > 1);
            fencer.end(new EndPower(TOKEN, HOST, true));
            Observation first = Await.next(seen);
            Observation second = Await.next(seen);
            PowerAnswered answer = (PowerAnswered) (first instanceof PowerAnswered ? first : second);
            assertThat(answer.answer()).isEqualTo(PowerAnswer.UNKNOWN);
        }
    }

    /** A real fence agent runs ipmitool with its own descriptors closed, as Python's subprocess does. */
    @Test
    void nothingIsOverWhileAProcessOfAKilledCallLives() throws Exception {
        Path agent = directory.resolve("fence_test");
        Files.writeString(
                agent,
                "#!/usr/bin/python3\nimport subprocess,sys\nsys.stdin.read()\n"
                        + "p=subprocess.Popen(['sleep','2'])\nopen('" + directory
                        + "/child','w').write(str(p.pid)+'\\n')\np.wait()\n");
        try (PowerFencer fencer = fencer(List.of(List.of(device("0", "0"))))) {
            fencer.run(command(PowerAction.OFF, in(7_000), in(8_000)));
            Await.until("it runs", () -> directory.resolve("child").toFile().length() > 1);
            ProcessHandle.current()
                    .descendants()
                    .filter(p -> p.info().commandLine().orElse("").contains("qf-power --lock " + directory))
                    .forEach(ProcessHandle::destroyForcibly);
            fencer.end(new EndPower(TOKEN, HOST, true));

            Await.<Observation>next(seen);
            assertThat(isChildAlive()).isFalse();
        }
    }

    private PowerFencer fencerOf(Map<HostId, List<List<PowerDevice>>> levels) {
        return new PowerFencer(
                new PowerSpec(
                        Natives.program("qf-power"),
                        directory,
                        directory,
                        levels,
                        Duration.ofSeconds(1),
                        Duration.ofHours(1),
                        Optional.empty()),
                clock,
                seen::add);
    }

    /** A device that nobody has looked at proves nothing, and nobody hears that it is wrong. */
    @Test
    @Extended
    void everyHostOfALargeCellIsLookedAt() {
        Map<HostId, List<List<PowerDevice>>> levels = new HashMap<>();
        for (int host = 1; host <= 20; host++) {
            levels.put(new HostId("h" + host), List.of(List.of(device("0", "0"))));
        }
        try (PowerFencer fencer = fencerOf(levels)) {
            fencer.start();

            Await.until("all were looked at", () -> fencer.looks().size() == levels.size());
        }
    }

    @Test
    @Extended
    void aProgramThatHangsWhenItIsAskedForItsParametersHoldsUpNobody() throws IOException {
        Path stuck = directory.resolve("fence_stuck");
        Files.writeString(stuck, "#!/bin/sh\nsleep 30\n");
        Files.setPosixFilePermissions(stuck, PosixFilePermissions.fromString("rwxr-xr-x"));
        Map<HostId, List<List<PowerDevice>>> levels = new HashMap<>(Map.of(HOST, List.of(List.of(device("0", "0")))));
        for (int host = 10; host < 18; host++) {
            levels.put(
                    new HostId("h" + host),
                    List.of(List.of(
                            new PowerDevice("fence_stuck", Map.of(), "password", Optional.empty(), List.of()))));
        }
        try (PowerFencer fencer = fencerOf(levels)) {
            fencer.start();

            Await.until("all were looked at", () -> fencer.looks().size() == levels.size());
        }
    }

    /** A status that hangs is nobody's to wait for: it switches nothing. */
    @Test
    void aStatusKeepsNoIntentOpen() throws IOException {
        try (PowerFencer fencer = fencer(List.of(List.of(device("0", "hang"))))) {
            fencer.run(command(PowerAction.STATUS, 0, in(60_000)));
            Await.until("it hangs", () -> directory.resolve("child").toFile().length() > 1);
            try (PowerFencer next = fencer(List.of(List.of(device("0", "0"))))) {
                next.end(new EndPower(TOKEN, HOST, true));

                assertThat(Await.<Observation>next(seen)).isEqualTo(new PowerEnded(TOKEN, true));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"fence_mpath, UNKNOWN", "fence_ipmilan, OFF"})
    void anOffCountsOnlyFromAnAgentWhoseMetadataShowsAPowerSwitch(String real, PowerAnswer answer) throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/usr/sbin", real)), "skipped: fence-agents is not installed");
        Files.writeString(
                directory.resolve("fence_test"),
                "#!/bin/sh\ngrep -q metadata && exec " + real + " -o metadata\nexit 2\n");
        try (PowerFencer fencer = fencer(List.of(List.of(device("0", "2"))))) {
            fencer.run(command(PowerAction.STATUS, 0, in(60_000)));

            assertThat(next().answer()).isEqualTo(answer);
        }
    }
}
