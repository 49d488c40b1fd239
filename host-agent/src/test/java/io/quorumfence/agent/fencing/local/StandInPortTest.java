package io.quorumfence.agent.fencing.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.NetUtil;
import io.quorumfence.agent.fencing.core.host.StartBarriers;
import io.quorumfence.agent.host.clock.RawClock;
import io.quorumfence.agent.vm.core.AwayChanges;
import io.quorumfence.agent.vm.core.step.HostInput;
import io.quorumfence.agent.vm.host.domain.WatchedFiles;
import io.quorumfence.agent.vm.host.port.WatchedFile;
import io.quorumfence.agent.vm.runner.StandInFiles;
import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Member;
import io.quorumfence.config.Profile;
import io.quorumfence.model.Ack;
import io.quorumfence.model.AckRequest;
import io.quorumfence.model.CellId;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.LeaseHandover;
import io.quorumfence.model.Opinion;
import io.quorumfence.model.PeerMessage;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.Promise;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.Terms;
import io.quorumfence.model.VmId;
import io.quorumfence.model.WatchdogKind;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.LocalCommand.SetExpiry;
import io.quorumfence.model.observation.LocalObservation.StandInSpoke;
import io.quorumfence.testkit.Facility;
import io.quorumfence.wire.DatagramCodec;
import io.quorumfence.wire.MacKey;
import io.quorumfence.wire.MacKeys;
import io.quorumfence.wire.StandInCodec;
import java.io.IOException;
import java.io.OutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The real stand-in beside this process, which holds the agent's locks and port. The peer has the same address. */
@SuppressWarnings("NullAway.Init") // each test begins with stallOn
class StandInPortTest {
    private static final RawClock CLOCK = new RawClock();
    private static final long LEASE_NS = Duration.ofMinutes(10).toNanos();
    private static final long SILENCE_NS = Duration.ofSeconds(1).toNanos();
    private static final HostId SELF = new HostId("h1");
    private static final HostId PEER = new HostId("h2");
    private static final HostId THIRD = new HostId("h3");
    private static final PlaneId PLANE = new PlaneId("management");
    private static final Incarnation INCARNATION = new Incarnation(7, new UUID(1, 2));
    private static final MacKeys KEYS = MacKeys.of(MacKey.ofHex("5a".repeat(32)));
    private static final Terms TERMS =
            new Terms(SelfFenceAction.STOP_VMS, LEASE_NS, 4, 6, WatchdogKind.DEVICE, true, 8, 10);
    private static final CellConfig CELL = new CellConfig(
            new CellId("lab1"),
            SELF,
            List.of(
                    new Member(SELF, Map.of(PLANE, "127.0.0.1"), Optional.empty(), false),
                    new Member(PEER, Map.of(PLANE, "127.0.0.2"), Optional.empty(), false),
                    new Member(THIRD, Map.of(PLANE, "127.0.0.3"), Optional.empty(), false)),
            List.of(PLANE),
            List.of(),
            Profile.FAST.deadlines(),
            1000,
            Duration.ofSeconds(1),
            SelfFenceAction.STOP_VMS,
            WatchdogKind.DEVICE,
            0,
            Duration.ofMinutes(10));

    @TempDir(factory = InMemoryTempDir.class)
    Path run;

    private final DatagramCodec codec = new DatagramCodec(KEYS, CELL.cell());
    private DatagramSocket socket;
    private KeeperPort keeper;
    private StandInPort port;
    private Process standIn;
    private SetExpiry first;

    private void stallOn(String literal) throws IOException {
        Facility.RAW_SOCKET.require();
        InetAddress address = InetAddress.getByName(literal);
        begin(address, any -> address.getAddress());
    }

    /** No agent runs, and this process has the peer's own address. Returns the stand-in's. */
    private SocketAddress leave() throws IOException {
        begin(InetAddress.getByName("127.0.0.2"), NetUtil::createByteArrayFromIpAddressString);
        Files.readAllBytes(run.resolve("stand-in")); // closing it ends this process's locks
        return new InetSocketAddress("127.0.0.1", socket.getLocalPort());
    }

    private void begin(InetAddress address, Function<String, byte[]> addresses) throws IOException {
        socket = new DatagramSocket(0, address);
        socket.setSoTimeout(30_000);
        keeper = KeeperPort.open(
                new KeeperSpec(
                        run.resolve("none"), run.resolve("keeper"), WatchdogKind.NONE, run, Duration.ofSeconds(2)),
                CLOCK);
        long endNs = CLOCK.nowNs() + LEASE_NS;
        first = new SetExpiry(INCARNATION.counter(), endNs + TERMS.actNs(), endNs);
        keeper.setExpiry(() -> first);
        port = StandInPort.takeOver(run, new StandInCodec(CELL, KEYS, socket.getLocalPort(), addresses), CLOCK);
        // Patience 0: it never kills this process.
        port.handOver(new LocalCommand.BriefStandIn(Optional.of(new LeaseHandover(
                INCARNATION, 1, 1, CELL.hosts(), Set.of(), TERMS, LEASE_NS, TERMS.actNs(), 0, true, List.of(), true))));
        startStandIn();
    }

    private void startStandIn() throws IOException {
        standIn = new ProcessBuilder(Natives.program("qf-stand-in").toString(), "--run", run.toString()).start();
    }

    @AfterEach
    void end() throws InterruptedException {
        if (standIn != null) {
            standIn.destroyForcibly().waitFor();
            socket.close();
        }
    }

    /** Surefire turns IPv6 off, unless it gets {@code -DargLine.extra=-Djava.net.preferIPv4Stack=false}. */
    static List<String> loopbacks() {
        return Boolean.getBoolean("java.net.preferIPv4Stack") ? List.of("127.0.0.1") : List.of("127.0.0.1", "::1");
    }

    @ParameterizedTest
    @MethodSource("loopbacks")
    void itAcknowledgesOnThePortOfAStalledAgentAndNotesThat(String address) throws Exception {
        stallOn(address);
        AckRequest round = awaitRound(any -> true);
        long askedNs = CLOCK.nowNs();
        send(codec.encode(
                new AckRequest(PEER, SELF, INCARNATION, HostPhase.JOINED, 5, 0, 0, 1, 1, TERMS, false, false, false)));

        assertThat(await(DatagramCodec.Answer.class, any -> true).ack().kind()).isEqualTo(Ack.Kind.ACKNOWLEDGED);
        StandInSpoke notes = port.notes().orElseThrow();
        assertThat(notes.spokeNs()).isGreaterThan(round.sequence());
        assertThat(notes.peers()).singleElement().matches(peer -> peer.host().equals(PEER) && peer.atNs() > askedNs);
    }

    @Test
    void anExpiryFromBeforeTheStallDoesNotUndoItsRenewal() throws Exception {
        stallOn("127.0.0.1");
        long sentNs = awaitRound(any -> true).sequence();
        send(codec.encode(new Ack(PEER, SELF, INCARNATION.counter(), sentNs, Ack.Kind.ACKNOWLEDGED, 1, 0, 0, 1)));
        Await.until("renewed", () -> keeper.words().leaseEndNs() == sentNs + LEASE_NS);

        port.setExpiry(keeper, first, TERMS.actNs());
        assertThat(keeper.words().expiryNs()).isEqualTo(sentNs + LEASE_NS + TERMS.actNs());

        assertThat(port.notes().orElseThrow().leaseEndNs()).isEqualTo(sentNs + LEASE_NS);
        port.setExpiry(keeper, first, TERMS.actNs());
        assertThat(keeper.words().expiryNs())
                .as("an informed core has the last word")
                .isEqualTo(first.expiryNs());
    }

    @Test
    void aLookAtTheVmsThatOutlastsItsDutyLeavesNoZombie() throws Exception {
        Path list = run.resolve("watched-vms");
        assertThat(new ProcessBuilder("mkfifo", list.toString()).start().waitFor())
                .isZero();
        stallOn("127.0.0.1");
        awaitRound(any -> true);
        // The FIFO opens when the look has begun, and the look ends when it closes.
        try (OutputStream writer = Files.newOutputStream(list)) {
            port.handOver(new LocalCommand.BriefStandIn(Optional.empty()));
            Thread.sleep(500); // several ticks, after which it no longer speaks
            writer.write('\n');
        }

        Await.until("no child is left", () -> standIn.children().findAny().isEmpty());
        assertThat(standIn.isAlive()).isTrue();
    }

    @Test
    void itPublishesAnAnnouncedLease() throws Exception {
        stallOn("127.0.0.1");
        long endNs = CLOCK.nowNs() + 2 * LEASE_NS;
        port.announce(new LocalCommand.AnnounceLease(endNs));

        AckRequest round = awaitRound(request -> request.terms().isOnHold());
        assertThat(round.sequence() + round.terms().selfNs()).isBetween(endNs, endNs + 1);
    }

    @Test
    void withoutAnAgentItMarksAndGivesUpOnlyUnusedPermits() throws Exception {
        stallOn("127.0.0.1");
        Path barriers = Files.createDirectory(run.resolve(TmpfsState.BARRIERS));
        port.listUnused(new LocalCommand.ListUnusedPermits(300, List.of(42L)));
        awaitRound(any -> true);
        SocketAddress own = socket.getLocalSocketAddress();
        socket.close();
        socket = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"));
        Files.readAllBytes(run.resolve("stand-in")); // closing it ends this process's locks

        List<Path> markers = Stream.of(42L, 300L)
                .map(id -> barriers.resolve(new UUID(StartBarriers.PERMIT_MARKER, id).toString()))
                .toList();
        for (int round = 0; round < 600 && !markers.stream().allMatch(Files::exists); round++) {
            for (long id : List.of(41L, 42L, 299L, 300L)) {
                byte[] asked = codec.encode(new Ack(
                        PEER, SELF, INCARNATION.counter(), 1, Ack.Kind.ACKNOWLEDGED, 1, Ack.tokenOfPermit(id), 0, 1));
                socket.send(new DatagramPacket(asked, asked.length, own));
            }
            Thread.sleep(50);
        }
        try (Stream<Path> found = Files.list(barriers)) {
            assertThat(found).containsExactlyInAnyOrderElementsOf(markers);
        }
    }

    @Test
    void itsPromiseBindsTheNextAgentAndTheNextStandIn() throws Exception {
        Promise earlier = new Promise(new FenceToken(3), PEER, 1, 4);
        Path list = Files.writeString(
                run.resolve(TmpfsState.PROMISES), StateText.ofPromises(INCARNATION.bootId(), List.of(earlier)));
        SocketAddress own = leave();
        for (int i = 0; i < 2; i++) {
            assertThat(askForPromise(own, 9).opinion()).isEqualTo(Opinion.SILENT);
        }
        assertThat(StateText.promises(Files.readString(list), INCARNATION.bootId()))
                .containsExactly(earlier, new Promise(new FenceToken(9), THIRD, 5, 12));

        standIn.destroyForcibly().waitFor();
        long endedNs = CLOCK.nowNs();
        startStandIn();
        awaitRound(round -> round.sequence() > endedNs && round.votes());
        socket.close();
        socket = new DatagramSocket(((InetSocketAddress) own).getPort(), InetAddress.getByName("127.0.0.3"));
        socket.setSoTimeout(30_000);
        send(
                own,
                codec.encode(new AckRequest(
                        THIRD,
                        SELF,
                        new Incarnation(5, INCARNATION.bootId()),
                        HostPhase.JOINED,
                        5,
                        0,
                        0,
                        1,
                        1,
                        TERMS,
                        false,
                        false,
                        false)));
        assertThat(await(DatagramCodec.Answer.class, any -> true).ack())
                .matches(ack -> ack.kind() == Ack.Kind.FENCED && ack.token() == 9);
    }

    /** The answer to the second question comes first, so the first got none. */
    @Test
    void itSendsNoPromiseThatItCannotStore() throws Exception {
        String whole = StateText.ofPromises(INCARNATION.bootId(), List.of());
        Path list = Files.writeString(run.resolve(TmpfsState.PROMISES), whole.replace("v1", "v2"));
        SocketAddress own = leave();
        long echo = awaitRound(AckRequest::votes).sequence();
        awaitRound(round -> round.sequence() > echo + SILENCE_NS);
        send(own, question(Optional.of(new FenceToken(9))));
        send(own, question(Optional.empty()));

        assertThat(awaitVote()).matches(vote -> vote.token().isEmpty() && vote.opinion() == Opinion.SILENT);
        assertThat(list).hasContent(whole.replace("v1", "v2"));
    }

    @Test
    void itAsksForTheAgentWhenNoPeerAnswers() throws Exception {
        leave();
        Await.until("asked", () -> Files.exists(run.resolve("agent-wanted")));
    }

    private static final String STATUS = """
<domstatus state='running'>
  <source file='/scratch'/>
  <domain type='kvm'>
    <currentMemory>1</currentMemory>
                <alias name='usb'/>
    <source file='/ä'>
  </domain>
</domstatus>
""";

    /** A running VM with a definition and a file of firmware state. Its word is its name. */
    private AwayChanges.Watched watched(Path root, String name) throws IOException {
        for (String directory : List.of("etc/libvirt/qemu", "run/libvirt/qemu", "var/log/libvirt/qemu")) {
            Files.createDirectories(root.resolve(directory));
        }
        Files.writeString(root.resolve("etc/libvirt/qemu/" + name + ".xml"), "");
        Files.writeString(root.resolve("run/libvirt/qemu/" + name + ".xml"), STATUS);
        Path variables = Files.setLastModifiedTime(Files.createFile(root.resolve(name)), FileTime.fromMillis(7));
        List<WatchedFile> files = new ArrayList<>(WatchedFiles.run(root, name));
        files.add(WatchedFiles.definition(root, name));
        files.add(new WatchedFile(WatchedFile.Kind.FIRMWARE, 7_000_000, variables.toString()));
        return new AwayChanges.Watched(new VmId(new UUID(1, 1)), Optional.empty(), name, files);
    }

    private static void end(Path root, String name, String reason) throws IOException {
        Files.writeString(
                root.resolve("var/log/libvirt/qemu/" + name + ".log"),
                "shutting down, reason=shutdown\nshutting down, reason=" + reason + "\n");
        Files.delete(root.resolve("run/libvirt/qemu/" + name + ".xml"));
        Files.delete(root.resolve(name));
    }

    private void askForChanges(SocketAddress own) throws IOException {
        awaitRound(any -> true);
        send(
                own,
                codec.encode(new AckRequest(
                        PEER, SELF, INCARNATION, HostPhase.JOINED, 5, 0, 0, 1, 1, TERMS, false, false, false)));
    }

    private List<String> awaitChanges() throws IOException {
        return ((PeerMessage.Changes)
                        await(DatagramCodec.Message.class, any -> true).message())
                .words();
    }

    /** libvirt logs the same reason for each of them. */
    @Test
    void itTakesOnlyLibvirtsSignalForAStop(@TempDir Path root) throws Exception {
        Map<String, String> signals = new TreeMap<>(Map.of(
                "byLibvirtd", "15 from pid 97 (/usr/sbin/libvirtd)",
                "byVirtqemud", "15 from pid 97 (/usr/sbin/virtqemud)",
                "byShell", "15 from pid 98 (bash)",
                "byKernel", "15",
                "hungUp", "1 from pid 97 (/usr/sbin/libvirtd)"));
        List<AwayChanges.Watched> vms = new ArrayList<>();
        for (Map.Entry<String, String> vm : signals.entrySet()) {
            vms.add(watched(root, vm.getKey()));
            end(root, vm.getKey(), "shutdown");
            Path log = root.resolve("var/log/libvirt/qemu/" + vm.getKey() + ".log");
            Files.writeString(log, "qemu: terminating on signal " + vm.getValue() + "\n" + Files.readString(log));
        }
        new StandInFiles(run).write(vms);

        askForChanges(leave());

        assertThat(awaitChanges()).containsExactly("byLibvirtd", "byVirtqemud");
    }

    @Test
    void itReportsOnlyTheVmsThatHaveChanged(@TempDir Path root) throws Exception {
        List<String> changed = List.of("moved", "edited", "undefined", "sealed", "stopped");
        List<AwayChanges.Watched> vms = new ArrayList<>();
        for (String name : Stream.concat(Stream.of("same", "ballooned", "crashed"), changed.stream())
                .toList()) {
            vms.add(watched(root, name));
        }
        Files.writeString(
                root.resolve("run/libvirt/qemu/ballooned.xml"),
                STATUS.replace(">1<", ">2<").replace("scratch", "other").replace("<alias name='usb'/>", ""));
        Files.writeString(root.resolve("run/libvirt/qemu/moved.xml"), STATUS.replace("/ä", "/b"));
        Files.setLastModifiedTime(root.resolve("etc/libvirt/qemu/edited.xml"), FileTime.fromMillis(1));
        Files.delete(root.resolve("etc/libvirt/qemu/undefined.xml"));
        Files.writeString(root.resolve("sealed"), "key");
        end(root, "crashed", "crashed");
        end(root, "stopped", "destroyed");
        new StandInFiles(run).write(vms);

        askForChanges(leave());

        assertThat(awaitChanges()).isEqualTo(changed);
    }

    @Test
    void itReportsMoreVmsThanFitOneDatagram() throws Exception {
        List<String> words = IntStream.range(0, 90).mapToObj("%063d"::formatted).toList();
        new StandInFiles(run)
                .write(words.stream()
                        .map(word -> new AwayChanges.Watched(
                                new VmId(new UUID(1, 1)), Optional.of(word), "other", List.of()))
                        .toList());

        askForChanges(leave());

        Set<String> heard = new HashSet<>();
        while (heard.size() < words.size()) {
            heard.addAll(awaitChanges());
        }
        assertThat(heard).containsExactlyInAnyOrderElementsOf(words);
    }

    @Test
    void itKeepsAPeersReportForTheNextAgent() throws Exception {
        SocketAddress own = leave();
        awaitRound(any -> true);
        send(own, codec.encode(new PeerMessage.Changes(PEER, SELF, List.of("../escaped", "word"))));

        Await.until("kept", () -> !new StandInFiles(run).reports().isEmpty());
        assertThat(new StandInFiles(run).reports())
                .containsExactly(new HostInput.ChangesReported(PEER, List.of("word")));
    }

    private PeerMessage.Vote askForPromise(SocketAddress own, long token) throws IOException {
        long firstNs = awaitRound(AckRequest::votes).sequence();
        awaitRound(round -> round.sequence() > firstNs + SILENCE_NS);
        send(own, question(Optional.of(new FenceToken(token))));
        return awaitVote();
    }

    private byte[] question(Optional<FenceToken> token) {
        return codec.encode(new PeerMessage.Question(PEER, SELF, CLOCK.nowNs(), 1, THIRD, 5, SILENCE_NS, token, 12));
    }

    private PeerMessage.Vote awaitVote() throws IOException {
        return (PeerMessage.Vote)
                await(DatagramCodec.Message.class, any -> true).message();
    }

    private void send(SocketAddress to, byte[] bytes) throws IOException {
        socket.send(new DatagramPacket(bytes, bytes.length, to));
    }

    private void send(byte[] bytes) throws IOException {
        socket.send(new DatagramPacket(bytes, bytes.length, socket.getLocalSocketAddress()));
    }

    private AckRequest awaitRound(Predicate<AckRequest> wanted) throws IOException {
        return await(DatagramCodec.Request.class, found -> wanted.test(found.request()))
                .request();
    }

    private <T> T await(Class<T> kind, Predicate<T> wanted) throws IOException {
        for (int i = 0; i < 300; i++) {
            DatagramPacket packet = new DatagramPacket(new byte[DatagramCodec.MAX_BYTES], DatagramCodec.MAX_BYTES);
            socket.receive(packet);
            DatagramCodec.Datagram found = codec.decode(Arrays.copyOf(packet.getData(), packet.getLength()));
            if (kind.isInstance(found) && wanted.test(kind.cast(found))) {
                return kind.cast(found);
            }
        }
        throw new AssertionError("the stand-in sent no such datagram");
    }
}
