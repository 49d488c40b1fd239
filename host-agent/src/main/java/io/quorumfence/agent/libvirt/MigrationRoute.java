package io.quorumfence.agent.libvirt;

import io.quorumfence.model.HostId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.RecoveryCalls.Transport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * How the libvirt daemon of one host reaches another's. Migrations and the doctor share it. Immutable.
 *
 * @param hasCellKeys whether {@code qf cell apply} has set up libvirt's TLS on the source
 */
public record MigrationRoute(Transport transport, boolean hasCellKeys) {

    /** Where {@code qf cell apply} puts libvirt's keys. */
    public static final String KEYS = "/etc/pki/quorumfence";

    /** Looks at this host's files. */
    public static MigrationRoute fromHere(Transport transport) {
        return new MigrationRoute(transport, Files.exists(Path.of(KEYS, "hosts")));
    }

    /** How guest memory travels. */
    public enum Memory {
        /** On qemu's own connections, with the cell's keys. */
        TLS,
        /** Inside the encrypted connection between the daemons. That is slower, but qemu needs no certificates. */
        TUNNELLED,
        /** Only if the operator has chosen the transport without encryption. */
        PLAIN
    }

    public Memory memory() {
        return switch (transport) {
            case TLS -> hasCellKeys ? Memory.TLS : Memory.TUNNELLED;
            case SSH -> Memory.TUNNELLED;
            case TCP -> Memory.PLAIN;
        };
    }

    /** An IPv6 address must be in brackets. */
    public String uri(HostId destination, String address) {
        return switch (transport) {
            case SSH -> "qemu+ssh://" + address + "/system?no_tty=1";
            case TCP -> "qemu+tcp://" + address + "/system";
            // libvirt checks this against the peer's certificate, and a site's own may list no address.
            case TLS -> "qemu+tls://" + (hasCellKeys ? address : destination.value()) + "/system";
        };
    }

    /** What to do when the daemons do not connect. */
    public String remedy() {
        String useTls = "set recovery.migrationTransport: tls in the cell file and run qf cell apply";
        return switch (transport) {
            case SSH -> useTls + ", or let root ssh between the hosts' addresses without a prompt";
            case TCP -> useTls + ", or let libvirt listen on TCP 16509";
            case TLS ->
                "run qf cell apply, and open TCP 16514 between the hosts"
                        + (hasCellKeys ? "" : "; see docs/reference/migration.md#your-own-set-up");
        };
    }

    /** libvirt's reason for a failed migration, with the next step. */
    public String explained(String failure) {
        String text = failure.toLowerCase(Locale.ROOT);
        String step;
        if (text.contains("remote libvirt uri") || text.contains("/etc/pki")) {
            step = remedy();
        } else if (text.contains("unsafe migration")) {
            step = text.contains("cache")
                    ? "give the disks cache='none', or upgrade qemu to 4.0 or later"
                    : "if the disks' file system is shared and coherent, set recovery.migrationUnsafe: true";
        } else if (text.contains("unable to connect to server")) {
            step = "open TCP 49152-49215 between the hosts";
        } else if (text.contains("certificate")) {
            step = "run qf cell apply --renew-certificates";
        } else {
            step = "see the VM's log in /var/log/libvirt/qemu on both hosts";
        }
        return Phrases.ended(failure.strip()) + " Next: " + step;
    }
}
