package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.host.StartException;
import io.quorumfence.yaml.TextFile;
import io.vertx.core.json.Json;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * What {@code qf cell apply} finds on one host. It holds no private key, only digests.
 *
 * @param failure why the host could not be asked; empty if it could
 * @param agent its agent.yaml; no keys if that is missing or is not YAML
 * @param report empty if agent.yaml is missing or invalid
 */
record SurveyedHost(HostSurvey survey, String failure, Settings agent, Optional<AgentReport> report) {
    /** Exists from before a service's files change until it has restarted. A reboot clears it, as it should. */
    static final String RESTART_DUE = "/run/quorumfence-restart-";

    private static final String SCRIPT = """
            cd /etc/quorumfence 2>/dev/null || cd /
            for file in agent.yaml coordinator.yaml .applied/agent.yaml .applied/coordinator.yaml coordinators tokens \\
                tls/ca.pem tls/host.pem tls/coordinator.pem .applied/cell.json fence/.ssh/authorized_keys \\
                known_hosts; do
                [ ! -e $file ] || echo "text:$file $(base64 -w0 $file)"
            done
            [ ! -e mac.key.next ] || echo "mac.key.next $(sha256sum <mac.key.next | cut -d' ' -f1)"
            for service in agent coordinator; do
                ! systemctl is-active --quiet quorumfence-$service || echo active $service
                [ ! -e %s$service ] || echo due $service
            done
            [ ! -e ~/.config/quorumfence/token ] || echo has token
            [ ! -e /run/quorumfence/incarnation ] || echo has incarnation
            ! readlink /proc/[0-9]*/exe | grep -qE '/(qemu-system-[^/]*|qemu-kvm|kvm)( \\(deleted\\))?$' || echo has vms
            qf-agent --version 2>/dev/null | sed -n 's/^Quorumfence /package /p'
            [ ! -e agent.yaml ] || qf-agent cell report 2>/dev/null | sed -n 's/^{/report {/p'
            """.formatted(RESTART_DUE);

    SurveyedHost(HostSurvey survey, String failure) {
        this(
                survey,
                failure,
                Settings.parse(TextFile.decode(bytes(survey, "agent.yaml"))).orElse(Settings.NONE),
                survey.values("report").stream().findFirst().map(json -> Json.decodeValue(json, AgentReport.class)));
    }

    static SurveyedHost of(CellFile.Host host, CellFile cell, RemoteShell shell) {
        try {
            return new SurveyedHost(
                    HostSurvey.of(
                            host,
                            cell,
                            shell,
                            SCRIPT
                                    + ReceiverSteps.SURVEY
                                    + EtcdSteps.SURVEY
                                    + MigrationSteps.SURVEY
                                    + TlsPortAccess.survey(cell, host)),
                    "");
        } catch (StartException e) {
            return new SurveyedHost(new HostSurvey(host, List.of()), String.valueOf(e.getMessage()));
        }
    }

    CellFile.Host host() {
        return survey.host();
    }

    String name() {
        return host().id().value();
    }

    boolean isReachable() {
        return failure.isEmpty();
    }

    void requireReachable() {
        if (!isReachable()) {
            throw StartException.unavailable(failure);
        }
    }

    /** The text of a file below /etc/quorumfence; empty if there is none. */
    String text(String file) {
        return TextFile.decode(bytes(survey, file));
    }

    /** The same with its byte order mark and line ends. */
    String exactText(String file) {
        return new String(bytes(survey, file), StandardCharsets.UTF_8);
    }

    private static byte[] bytes(HostSurvey survey, String file) {
        return Base64.getDecoder().decode(encoded(survey, file));
    }

    /** The same in Base64. */
    String encoded(String file) {
        return encoded(survey, file);
    }

    private static String encoded(HostSurvey survey, String file) {
        return survey.values("text:" + file).stream().findFirst().orElse("");
    }

    AppliedFile applied() {
        return AppliedFile.parse(text(AppliedFile.NAME));
    }

    /** The keys of the certificate authorities that it trusts. */
    List<PublicKey> authorities() {
        return KeyState.publicKeys(text("tls/ca.pem"));
    }

    /** No keys if the file is missing or is not YAML. */
    Settings settings(String file) {
        return Settings.parse(text(file)).orElse(Settings.NONE);
    }

    boolean isCoordinator() {
        return survey.has("file", GeneratedFiles.COORDINATOR);
    }

    /** @param service agent or coordinator */
    boolean runs(String service) {
        return survey.has("active", service);
    }

    boolean isRestartDue(String service) {
        return survey.has("due", service);
    }

    Optional<AgentView> view() {
        return report().map(AgentReport::view);
    }

    boolean hasCurrentAgent() {
        return report().filter(AgentReport::current).isPresent();
    }

    /** Without the files, which may hold a webhook's secret. */
    @Override
    public String toString() {
        return name();
    }
}
