package io.quorumfence.agent.disk;

import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.agent.libvirt.LibvirtClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The exclusive lock of an image that a VM writes through librbd. A new qemu writes only once it has taken the lock
 * from the old one, for which its Ceph user must be allowed to blocklist that client. Any thread.
 *
 * @param image {@code POOL/IMAGE}, perhaps with a namespace between them
 */
public record RbdLock(String image, DiskSource.Ceph login) {
    private static final Logger LOG = LoggerFactory.getLogger(RbdLock.class);
    private static final DiskPrograms PROGRAMS = new DiskPrograms(Map.of());
    /** Outlasts the stall of a Ceph that has lost OSDs and a monitor with the fenced host. */
    private static final int EVICTION_S = 60;

    /** Whether the user may break a dead client's lock. */
    public enum Right {
        ALLOWED,
        DENIED,
        /** It may not, but this image has no such lock. */
        NOT_NEEDED,
        /** libvirt hides the key, and the agent got no answer without it. */
        NO_KEY,
        UNKNOWN
    }

    /** Without shareable disks, whose locks other VMs may hold. */
    public static List<RbdLock> of(DomainDefinition domain) {
        return domain.disks().stream()
                .filter(disk -> !disk.isShareable())
                .flatMap(disk -> disk.chain().stream().filter(disk::writes))
                .filter(image -> image.protocol().equals("rbd"))
                .map(image -> new RbdLock(image.name(), LibRbd.login(image)))
                .toList();
    }

    /** Asks libvirt, and blocks. With the empty text, librados takes the user's keyring, if this host has one. */
    public String key(LibvirtClient client) {
        return LibRbd.key(login, client::cephSecret).orElseGet(() -> {
            LOG.warn("The agent needs a keyring to look at the lock of image {}: {}", image, LibRbd.noKey(login));
            return "";
        });
    }

    /** Takes the key from the libvirt at this URI, and changes nothing in Ceph. Blocks. */
    public Right test(String libvirtUri) {
        try {
            Optional<String> key = Libvirt.once(libvirtUri, client -> LibRbd.key(login, client::cephSecret));
            Right right = testWith(key.orElse(""));
            return right == Right.UNKNOWN && key.isEmpty() ? Right.NO_KEY : right;
        } catch (IOException e) {
            return Right.UNKNOWN;
        }
    }

    Right testWith(String key) {
        StringBuilder line = new StringBuilder();
        PROGRAMS.worker("--rbd-right", LibRbd.input(image, login, key), line::append);
        return switch (line.toString()) {
            case "allowed" -> Right.ALLOWED;
            case "denied" -> Right.DENIED;
            case "unlocked" -> Right.NOT_NEEDED;
            default -> Right.UNKNOWN;
        };
    }

    /**
     * Takes the lock from a holder that does not answer. Call it only under the right to start the VM, and before its
     * qemu begins. Blocks for a minute at most.
     *
     * @param notAfterNs by {@link System#nanoTime}. Until then, or until {@code looked} has run, the caller keeps the
     *     VM from starting on another host
     * @param ranHere it also keeps the VM from starting here, so a holder with this host's address is the old qemu
     */
    public void evictDeadHolder(String key, long notAfterNs, boolean ranHere, Runnable looked) {
        evict(key, notAfterNs, ranHere ? "all" : "others", looked);
    }

    /** The same, but only for a holder that has one of these IP addresses or whose host is on Ceph's blocklist. */
    public void evictHolderAt(Set<String> addresses, String key, long notAfterNs, Runnable looked) {
        Stream<String> spelled = addresses.stream().map(ip -> ip.contains(":") ? "[" + ip + "]" : ip);
        evict(key, notAfterNs, spelled.collect(Collectors.joining(" ", " ", " ")), looked);
    }

    /** Has {@code qf-lane} take the image's lock from a dead holder, which can then no longer write the image. */
    private void evict(String key, long notAfterNs, String oldHosts, Runnable looked) {
        PROGRAMS.worker(
                "--rbd-evict",
                Stream.concat(LibRbd.input(image, login, key, EVICTION_S), Stream.of("" + notAfterNs, oldHosts)),
                line -> {
                    looked.run();
                    String[] words = line.split(" ", 2);
                    switch (words[0]) {
                        case "looked", "free" -> {}
                        case "evicted" ->
                            LOG.info("The agent took the lock of image {} from the dead client {}.", image, words[1]);
                        case "alive" ->
                            LOG.warn("The client {} holds the lock of image {}, and still answers.", words[1], image);
                        case "denied" -> LOG.warn("The VM cannot write: {}. To repair it, {}.", denial(), remedy());
                        default -> LOG.warn("The agent cannot look at the lock of image {}: {}", image, line);
                    }
                });
    }

    public String user() {
        return "client." + (login.user().isEmpty() ? "admin" : login.user());
    }

    public String denial() {
        return "the Ceph user " + user() + " may not break a dead client's lock on " + image;
    }

    /** ZStack asks Ceph for its user with fixed capabilities at each reconnect, and fails if they have changed. */
    public boolean isUserOfCloud() {
        return login.user().equals("zstack");
    }

    public String remedy() {
        if (isUserOfCloud()) {
            return "leave ZStack's user as it is, set up cephBlocklist and enforce the hook"
                    + " (docs/reference/zstack.md#locked-images)";
        }
        return "run ceph auth caps " + plain(user(), "USER") + " mon 'profile rbd' osd 'profile rbd pool="
                + plain(image.split("/", 2)[0], "POOL")
                + "', adding every other pool and capability that the user needs";
    }

    /** An operator pastes the command into a shell. */
    private static String plain(String name, String otherwise) {
        return name.matches("[\\w.-]+") ? name : otherwise;
    }
}
