package io.quorumfence.agent.fencing.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.fencing.ReplyRouter;
import io.quorumfence.agent.hook.HookServer;
import io.quorumfence.agent.hook.HookSocket;
import io.quorumfence.config.Hook;
import io.quorumfence.config.HookMode;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.model.observation.RequestObservation;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xml.sax.InputSource;

/** Where the real hook puts the ticket into the definition of a VM that comes, and where it looks for it. */
class HookMarkTest {
    private final ReplyRouter replies = new ReplyRouter(Long.MIN_VALUE);
    private static final VmId VM = VmId.of("5f000000-0000-4000-8000-00000000abcd");
    private static final String MARK = mark(17);
    private static final String STALE = mark(3);
    private static final String MARKED = "<metadata>" + MARK + "</metadata>";

    @TempDir
    private Path dir;

    private HookServer server;
    private volatile long reservation;

    /** What follows the UUID, before and after the hook. */
    record Case(String before, String after) {}

    private static String mark(int reservation) {
        return "<qf:arrival xmlns:qf=\"urn:quorumfence:hook:1\" reservation=\"" + reservation + "\"/>";
    }

    private static String domain(String inside) {
        return "<?xml version='1.0'?><domain type='qemu'><name>v1</name><uuid>" + VM + "</uuid>" + inside
                + "<memory>1</memory></domain>";
    }

    private static Case withoutOwnMetadata(String inside) {
        return new Case(inside, MARKED + inside);
    }

    static Stream<Case> definitions() {
        String foreign = "<x:y xmlns:x=\"urn:x\"><metadata/><metadata>z</metadata></x:y>";
        return Stream.of(
                withoutOwnMetadata(""),
                withoutOwnMetadata("<metadata_cache/>"),
                withoutOwnMetadata("<devices><disk><metadata/></disk><metadata>z</metadata></devices>"),
                withoutOwnMetadata("<!-- <metadata> --><description><![CDATA[<metadata/>]]></description>"),
                new Case("<metadata/>", MARKED),
                new Case("<metadata />", "<metadata >" + MARK + "</metadata>"),
                new Case("<metadata></metadata>", MARKED),
                new Case("<metadata xmlns:x='urn:a/>b'/>", "<metadata xmlns:x='urn:a/>b'>" + MARK + "</metadata>"),
                new Case(
                        "<metadata xmlns:x=\"urn:x\"><x:y/></metadata>",
                        "<metadata xmlns:x=\"urn:x\">" + MARK + "<x:y/></metadata>"),
                new Case(foreign + "<metadata/>", foreign + MARKED),
                new Case("<metadata>" + foreign + "</metadata>", "<metadata>" + MARK + foreign + "</metadata>"),
                new Case("<metadata>" + STALE + "</metadata>", MARKED),
                new Case(
                        "<metadata>" + STALE + foreign + STALE + "</metadata>",
                        "<metadata>" + MARK + foreign + "</metadata>"));
    }

    @BeforeEach
    void serve() {
        Hook hook = new Hook(HookMode.ENFORCE, Duration.ofSeconds(30));
        server = new HookServer(
                dir,
                dir.resolve("hook"),
                hook,
                this::admit,
                asked -> Optional.empty(),
                HookSocket.ANY_DISKS,
                () -> 0,
                replies,
                System::nanoTime);
        server.start();
        HookSocket.await(dir);
        Await.until("the mode is set", () -> Files.exists(dir.resolve("hook")));
        HookSocket.confineLibvirt(dir);
    }

    @AfterEach
    void close() {
        server.close();
    }

    private void admit(Observation observation) {
        if (observation instanceof RequestObservation asked) {
            reservation = asked instanceof RequestObservation.ArrivalAsked arrival ? arrival.reservation() : 0;
            replies.deliver(new ReplyCommand.ReplyAdmitted(asked.reply(), VM, 17, 50));
        }
    }

    /** What the hook prints for an operation that it allows. */
    private String hook(String operation, String xml) throws Exception {
        String program = Natives.program("qf-hook").toString();
        Process process = new ProcessBuilder(
                        program, "--conf", dir.resolve("hook").toString(), "v1", operation, "begin", "-")
                .redirectInput(Files.writeString(dir.resolve("in"), xml).toFile())
                .redirectOutput(dir.resolve("out").toFile())
                .redirectError(dir.resolve("err").toFile())
                .start();
        assertThat(process.waitFor()).as(Files.readString(dir.resolve("err"))).isZero();
        return Files.readString(dir.resolve("out"));
    }

    @ParameterizedTest(name = "[{index}]")
    @MethodSource("definitions")
    void theDomainsOwnMetadataGetsOneMarkAndTheStartTellsOfIt(Case definition) throws Exception {
        String given = hook("migrate", domain(definition.before()));

        assertThat(given.replaceAll("\n *", "").replaceAll("\\d{18}", "17")).isEqualTo(domain(definition.after()));
        DocumentBuilderFactory.newDefaultNSInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(given)));
        hook("start", given);
        assertThat(reservation).isEqualTo(17);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<metadata/>",
                "<metadata/>%s",
                "<metadata><!--%s--></metadata>",
                "<metadata><x:y xmlns:x=\"urn:x\"><metadata>%s</metadata></x:y></metadata>"
            })
    void aMarkElsewhereMakesNoArrivalOfAStart(String inside) throws Exception {
        reservation = -1;
        String given = hook("migrate", domain(""));
        String valid = given.substring(given.indexOf("<qf:"), given.indexOf("/>") + 2);
        hook("start", domain(inside.formatted(valid)));
        assertThat(reservation).isZero();
    }

    @Test
    void aDefinitionThatIsCutOffAnywhereIsStillAskedAbout() throws Exception {
        String xml = domain("<metadata a='b'><!--c--><d>e</d>" + STALE + "</metadata>");
        for (int length = xml.indexOf("<metadata"); length < xml.indexOf("</metadata>"); length += 7) {
            reservation = -1;
            hook("start", xml.substring(0, length));
            assertThat(reservation).isZero();
        }
    }
}
