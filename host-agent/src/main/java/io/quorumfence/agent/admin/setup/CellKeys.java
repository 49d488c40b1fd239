package io.quorumfence.agent.admin.setup;

import io.netty.util.NetUtil;
import io.quorumfence.cause.Causes;
import io.quorumfence.file.DurableFiles;
import io.quorumfence.wire.CellCertificate;
import io.quorumfence.wire.Sha256;
import io.quorumfence.yaml.SmallFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.interfaces.ECPrivateKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.operator.OperatorCreationException;

/** The operator's directory with the keys of one cell, laid out as {@code qf-agent keys} does. */
public record CellKeys(Path directory) {
    /** The MAC key's successor while a rotation lasts, here and on the hosts. */
    static final String NEXT_MAC_KEY = "mac.key.next";

    /** The certificates of the authorities that this directory's authority replaces. */
    static final String RETIRED = "ca.retired.pem";

    /** The keys of those authorities, which open the archives from their time. */
    private static final String RETIRED_KEYS = "ca.retired.key";

    /** For a plan that needs no keys. */
    static final CellKeys NONE = new CellKeys(Path.of("/dev/null"));

    private static final int DAYS = 3650;

    private static final String OWN_KEY = "chown quorumfence " + GeneratedFiles.ETC + "tls/coordinator.key\n";

    boolean exist() {
        return Files.exists(shared("mac.key"));
    }

    /** The secret of the first API token. */
    Path adminToken() {
        return shared("admin.token");
    }

    Path shared(String name) {
        return directory.resolve(CellKeyFiles.CELL).resolve(name);
    }

    /** Whether a host has keys or a configuration that were not made from this directory. */
    boolean isForeign(HostSurvey survey) throws IOException {
        if (!survey.values("mac.key").isEmpty()) {
            KeyState keys = KeyState.of(this);
            return !survey.has("mac.key", keys.macKey()) && !survey.has("mac.key", keys.nextMacKey());
        }
        return survey.isConfigured()
                || survey.has("file", GeneratedFiles.COORDINATOR)
                || !survey.values("tls/ca.pem").isEmpty();
    }

    /** A script that gives a host the keys that it lacks. Makes them first if necessary. */
    String forAgent(CellFile.Host host) throws IOException {
        return install(host.id().value(), List.of());
    }

    /** The same for a coordinator. Its certificate names addresses only: with the host's name it would be the agent. */
    String forCoordinator(CellFile.Host host) throws IOException {
        return install("coordinator-" + host.id(), addresses(host)) + OWN_KEY;
    }

    private static List<String> addresses(CellFile.Host host) {
        return Stream.concat(host.addresses().values().stream(), Stream.of("127.0.0.1"))
                .toList();
    }

    /** Gives the authority a new certificate for its old key. Each machine's folder follows when it is next used. */
    void renewAuthority() throws IOException {
        change("renew the authority", CellKeyFiles::renewAuthority);
    }

    /** A script that replaces a host's certificates and their keys. The authority's comes last. */
    String renewal(CellFile.Host host, boolean isCoordinator) throws IOException {
        return certificates(host, isCoordinator) + trusting("");
    }

    /** The same without the authority's certificate. */
    String certificates(CellFile.Host host, boolean isCoordinator) throws IOException {
        Path own = folder(host.id().value(), List.of());
        String script = replacing(own, "tls/host.key") + replacing(own, "tls/host.pem");
        if (isCoordinator) {
            Path other = folder("coordinator-" + host.id(), addresses(host));
            script += replacing(other, "tls/coordinator.key") + OWN_KEY + replacing(other, "tls/coordinator.pem");
        }
        return script;
    }

    /** A script that lets a host, and root's qf there, trust this authority and the given further ones. */
    String trusting(String further) throws IOException {
        String all = SmallFile.text(shared("ca.pem")) + further;
        String saved = "~/.config/quorumfence/ca.pem";
        return "if cmp -s " + saved + " " + GeneratedFiles.CA + "; then\n" + Scripts.replace(saved, "644", all) + "fi\n"
                + Scripts.replace(GeneratedFiles.CA, "644", all);
    }

    /**
     * Makes a new authority, and the directory too if it is lost.
     *
     * @param kept by name, the cell's other files
     */
    void replaceAuthority(Map<String, String> kept) throws IOException {
        CellKeyFiles.createPrivate(directory.resolve(CellKeyFiles.CELL));
        if (Files.exists(shared("ca.key"))) {
            DurableFiles.replace(shared(RETIRED_KEYS), authorityKeysText(), "rw-------");
        }
        // Without its certificate the directory signs for no host, so an interruption leaves no mixture in use.
        Files.deleteIfExists(shared("ca.pem"));
        for (Map.Entry<String, String> file : kept.entrySet()) {
            DurableFiles.replace(shared(file.getKey()), file.getValue(), "rw-------");
        }
        change("make an authority", CellKeyFiles::makeSuccessor);
    }

    /** The authority's key, and those that it has replaced. None if the directory is not there. */
    List<ECPrivateKey> authorityKeys() throws IOException, GeneralSecurityException {
        List<ECPrivateKey> keys = new ArrayList<>();
        for (String pem : authorityKeysText().split("(?=-----BEGIN)", -1)) {
            if (!pem.isBlank()) {
                keys.add(CellKeyFiles.privateKey(pem));
            }
        }
        return keys;
    }

    private String authorityKeysText() throws IOException {
        return KeyState.text(shared("ca.key")) + KeyState.text(shared(RETIRED_KEYS));
    }

    void adopt(FencingKey key) throws IOException {
        DurableFiles.replace(shared("ssh.key"), key.secret(), "rw-------");
        DurableFiles.replace(shared("ssh.key.pub"), key.publicLine(), "rw-r--r--");
        try (Stream<Path> folders = Files.list(directory)) {
            for (Path folder : folders.filter(one -> Files.exists(one.resolve(SshKeySteps.AUTHORIZED)))
                    .toList()) {
                DurableFiles.replace(folder.resolve("ssh.key"), key.secret(), "rw-------");
                DurableFiles.replace(
                        folder.resolve(SshKeySteps.AUTHORIZED), FencingKey.OPTIONS + key.publicLine(), "rw-r--r--");
            }
        }
    }

    String reminder() {
        return directory + " holds the cell's certificate authority: move it to a safe place off the hosts.";
    }

    private static String replacing(Path folder, String file) throws IOException {
        return Scripts.replace(
                GeneratedFiles.ETC + file, file.endsWith(".key") ? "600" : "644", SmallFile.text(folder.resolve(file)));
    }

    void makeNextMacKey() throws IOException {
        change("make a MAC key", files -> files.makeMacKey(NEXT_MAC_KEY));
    }

    /** Ends a rotation: the next key replaces the old one in every folder, and last in the cell's. */
    void adoptNextMacKey() throws IOException {
        String key = SmallFile.text(shared(NEXT_MAC_KEY));
        try (Stream<Path> folders = Files.list(directory)) {
            for (Path copy : folders.map(folder -> folder.resolve("mac.key")).toList()) {
                if (Files.exists(copy) && !copy.equals(shared("mac.key"))) {
                    DurableFiles.replace(copy, key, "rw-------");
                }
            }
        }
        DurableFiles.rename(shared(NEXT_MAC_KEY), shared("mac.key"));
    }

    private interface Change {
        void make(CellKeyFiles files) throws IOException, GeneralSecurityException, OperatorCreationException;
    }

    private void change(String what, Change change) throws IOException {
        try {
            change.make(CellKeyFiles.in(directory, DAYS));
        } catch (GeneralSecurityException | OperatorCreationException e) {
            throw new IOException("cannot " + what + " in " + directory + ": " + Causes.of(e), e);
        }
    }

    /** A machine's folder, made anew if it is missing, from before the authority's renewal, or for other addresses. */
    private Path folder(String name, List<String> addresses) throws IOException {
        Path folder = directory.resolve(name);
        Path authority = folder.resolve("tls/ca.pem");
        if (Files.exists(folder)
                && (!Files.exists(authority)
                        || Files.mismatch(authority, shared("ca.pem")) >= 0
                        || lacksAddress(folder, addresses))) {
            Files.deleteIfExists(authority);
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
        if (!Files.exists(folder)) {
            change("create the keys of " + name, files -> files.make(name, addresses));
        }
        return folder;
    }

    private static boolean lacksAddress(Path folder, List<String> addresses) throws IOException {
        Path file = folder.resolve("tls/coordinator.pem");
        if (!Files.exists(file)) {
            return false;
        }
        try {
            List<byte[]> named = Stream.ofNullable(
                            CellCertificate.read(SmallFile.bytes(file)).get(0).getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .map(name -> NetUtil.createByteArrayFromIpAddressString(String.valueOf(name.get(1))))
                    .toList();
            return addresses.stream()
                    .map(NetUtil::createByteArrayFromIpAddressString)
                    .anyMatch(address -> named.stream().noneMatch(one -> Arrays.equals(one, address)));
        } catch (CertificateException damaged) {
            return true;
        }
    }

    private String install(String name, List<String> addresses) throws IOException {
        Path folder = folder(name, addresses);
        StringBuilder script = new StringBuilder();
        try (Stream<Path> files = Files.walk(folder)) {
            // Sorted, so that mac.key, by which a repeated run knows its hosts, is there before the certificates.
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                script.append(Scripts.create(
                        GeneratedFiles.ETC + folder.relativize(file),
                        file.toString().endsWith(".key") ? "600" : "644",
                        SmallFile.text(file)));
            }
        }
        return script.toString();
    }

    static String digest(Path file) throws IOException {
        return digest(SmallFile.text(file));
    }

    static String digest(String text) {
        return Sha256.hex(text);
    }
}
