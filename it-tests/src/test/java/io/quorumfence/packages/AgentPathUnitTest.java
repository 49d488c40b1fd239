package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.testkit.Nightly;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The packaged quorumfence-agent.path under real systemd. A script that counts its starts replaces the agent. */
@Nightly
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AgentPathUnitTest {
    /** Opens and closes the file, as the stand-in does. */
    private static final String ASK = ": >>/run/quorumfence/agent-wanted";

    private SystemdCell cell;
    private SystemdHost host;

    @BeforeAll
    void install() {
        cell = SystemdCell.oneHost("agent-path");
        host = cell.host(1);
        host.run("""
                apt-get install -qqy ./quorumfence-agent_*
                systemctl mask quorumfence-{classes,keeper,stand-in}
                install -D -m 644 /dev/stdin /etc/systemd/system/quorumfence-agent.service.d/count.conf <<'END'
                [Service]
                ExecStart=
                ExecStart=/bin/sh -c 'echo >>/root/starts; [ ! -e /root/broken ] || exit 78; exec sleep infinity'
                END
                systemctl daemon-reload""");
    }

    @AfterAll
    void close() {
        cell.close();
    }

    /** As at boot, the path unit starts before the run directory exists. */
    @BeforeEach
    void startAndStopTheAgent() {
        host.run("""
                systemctl stop quorumfence-agent.path quorumfence-agent
                rm -rf /root/starts /root/broken /run/quorumfence
                systemctl start quorumfence-agent
                mkdir -m 700 /run/quorumfence""");
        awaitStarts(1);
        host.run("systemctl stop quorumfence-agent");
        assertStaysStopped(1);
    }

    @Test
    void eachRequestStartsAStoppedAgentOnce() {
        for (int starts = 2; starts <= 3; starts++) {
            host.run(ASK);
            awaitStarts(starts);
            host.run(ASK + "; systemctl stop quorumfence-agent");
            assertStaysStopped(starts);
        }
    }

    @Test
    void anAgentThatCannotStartIsNotStartedInALoop() {
        host.run("touch /root/broken; " + ASK);
        awaitStarts(2);
        assertStaysStopped(2);

        host.run("rm /root/broken; " + ASK);
        awaitStarts(3);
    }

    @Test
    void aStoppedPathUnitStartsNothing() {
        host.run("systemctl stop quorumfence-agent.path; " + ASK + "; systemctl start quorumfence-agent.path");
        assertStaysStopped(1);
    }

    @Test
    void neitherAnUpgradeNorAShutdownStartsTheAgent() {
        host.run(ASK);
        awaitStarts(2);
        host.run("systemctl stop quorumfence-agent; apt-get install -qqy --reinstall ./quorumfence-agent_*");
        assertStaysStopped(2);

        host.run("systemd-run --unit asks -r -p ExecStop='/bin/sh -c \"" + ASK + "; touch /root/asked\"' true");
        host.reboot();
        host.run("test -e /root/asked");
        assertThat(host.run("wc -l </root/starts")).isEqualTo("2\n");
        assertThat(host.run("journalctl --merge _PID=1")).doesNotContain("ordering cycle");
    }

    private void awaitStarts(int count) {
        host.await("[ \"$(wc -l </root/starts)\" = " + count + " ]");
    }

    /** The path unit waits only after it has decided not to start the service. */
    private void assertStaysStopped(int starts) {
        host.await("systemctl show -p SubState quorumfence-agent.path | grep -x SubState=waiting");
        assertThat(host.attempt("systemctl is-active quorumfence-agent").out()).isIn("inactive\n", "failed\n");
        assertThat(host.run("wc -l </root/starts")).isEqualTo(starts + "\n");
    }
}
