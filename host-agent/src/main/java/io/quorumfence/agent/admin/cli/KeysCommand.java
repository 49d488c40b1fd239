package io.quorumfence.agent.admin.cli;

import io.netty.util.NetUtil;
import io.quorumfence.agent.admin.setup.CellKeyFiles;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.cause.Causes;
import io.quorumfence.model.HostId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.operator.OperatorCreationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code qf-agent keys}: the secrets and certificates of a cell. What is there already stays, so that the same command
 * serves a host that is new.
 */
@Command(
        name = "keys",
        description = {
            "Creates the keys and certificates of a cell. For each NAME, a folder below DIR holds the "
                    + "files for that machine's /etc/quorumfence. Existing files are kept, so run it again for a "
                    + "new host.",
            "DIR/_cell holds the certificate authority. Keep it where only you can read it, and on no host."
        })
public final class KeysCommand extends Subcommand {
    private static final int DAYS_MAX = 36_500;

    @Parameters(index = "0", paramLabel = "DIR")
    private Path directory;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "NAME",
            description = "a host as agent.yaml calls it, or coordinator, coordinator2, ...")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--days",
            paramLabel = "N",
            description = "days for which the new certificates are valid; default 3650")
    private int days = 3650;

    @Option(
            names = "--address",
            paramLabel = "IP",
            description = "also name this address in the new certificates, for a coordinator's HTTPS; repeatable")
    private List<String> addresses = new ArrayList<>();

    @Option(
            names = "--read-only",
            description = "only a client certificate that reads the agents' status and metrics, as for Prometheus")
    private boolean readOnly;

    @Override
    public Integer call() {
        try {
            names.forEach(HostId::new);
            for (String address : addresses) {
                if (NetUtil.createByteArrayFromIpAddressString(address) == null) {
                    throw new IllegalArgumentException("--address " + address + " is not an IP address");
                }
            }
        } catch (IllegalArgumentException e) {
            err().println("qf-agent keys: " + e.getMessage());
            return StartException.USAGE;
        }
        if (days < 1 || days > DAYS_MAX) {
            err().println("qf-agent keys: --days " + days + " is not from 1 to " + DAYS_MAX);
            return StartException.USAGE;
        }
        try {
            for (String name : names) {
                Path folder = directory.resolve(name);
                boolean fresh = !Files.exists(folder);
                if (readOnly) {
                    CellKeyFiles.makeReader(directory, name, days);
                } else if (fresh) {
                    CellKeyFiles.in(directory, days).make(name, addresses);
                }
                out().println(folder + (fresh ? "" : ": left as it is"));
            }
            return 0;
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            err().println("qf-agent keys: " + Causes.of(e));
            return StartException.UNAVAILABLE;
        }
    }
}
