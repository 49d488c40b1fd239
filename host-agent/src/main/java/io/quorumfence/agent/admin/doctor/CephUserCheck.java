package io.quorumfence.agent.admin.doctor;

import io.quorumfence.agent.disk.LibRbd;
import io.quorumfence.agent.disk.RbdLock;
import io.quorumfence.agent.disk.core.DiskSource;
import io.quorumfence.agent.libvirt.DomainDefinition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Tests whether the Ceph user of each running VM's disk may break a dead client's lock. Blocks. */
final class CephUserCheck {
    private static final String CHECK = "ceph-user";

    private CephUserCheck() {}

    static List<Finding> ofHost(String uri, List<DomainDefinition> running, boolean isGuarded) {
        return of(
                running.stream().flatMap(domain -> RbdLock.of(domain).stream()).toList(),
                lock -> lock.test(uri),
                isGuarded);
    }

    /**
     * One answer serves all images with the same login, unless it was about an image that has no lock.
     *
     * @param isGuarded the host has the blocklist guard and enforces the hook
     */
    static List<Finding> of(List<RbdLock> locks, Function<RbdLock, RbdLock.Right> test, boolean isGuarded) {
        Set<DiskSource.Ceph> judged = new HashSet<>();
        List<Finding> findings = new ArrayList<>();
        for (RbdLock lock : locks) {
            RbdLock.Right right = judged.contains(lock.login()) ? RbdLock.Right.NOT_NEEDED : test.apply(lock);
            if (right != RbdLock.Right.NOT_NEEDED) {
                judged.add(lock.login());
            }
            if (right == RbdLock.Right.DENIED && lock.isUserOfCloud() && isGuarded) {
                findings.add(Finding.note(
                        CHECK,
                        lock.denial() + "; the agent does that for it while the client's host is fenced",
                        "for other cases, see docs/reference/zstack.md#locked-images"));
            } else if (right == RbdLock.Right.DENIED) {
                findings.add(Finding.warn(
                        CHECK, lock.denial() + ", so its VMs may be unable to write after a failover", lock.remedy()));
            } else if (right == RbdLock.Right.NO_KEY) {
                findings.add(Finding.warn(
                        CHECK,
                        "the agent can neither watch " + lock.image() + " nor break a dead client's lock on it: "
                                + LibRbd.noKey(lock.login()),
                        "define the secret again with private='no'; see docs/reference/ceph.md#the-vms-ceph-key"));
            } else if (right == RbdLock.Right.UNKNOWN) {
                findings.add(Finding.note(
                        CHECK,
                        "not checked: Ceph does not say whether " + lock.user() + " may break a lock on "
                                + lock.image(),
                        lock.isUserOfCloud()
                                ? lock.remedy()
                                : "check that its capabilities include mon 'profile rbd'"));
            }
        }
        return locks.isEmpty()
                ? List.of()
                : Finding.orOk(findings, CHECK, "the running VMs can take their Ceph images over from a dead host");
    }
}
