package io.quorumfence.agent.vm.host;

import io.quorumfence.agent.libvirt.DomainDefinition;
import io.quorumfence.agent.libvirt.DomainHandle;
import io.quorumfence.agent.libvirt.DomainStatus;
import io.quorumfence.agent.libvirt.HostVms;
import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.agent.libvirt.LibvirtClient;
import io.quorumfence.agent.libvirt.Xml;
import io.quorumfence.agent.vm.host.domain.QemuUsage;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.GuestStates.Answer;
import io.quorumfence.model.recovery.GuestStates.Panics;
import io.quorumfence.model.recovery.GuestStates.Qemu;
import io.quorumfence.model.recovery.GuestStates.Reply;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.libvirt.Domain;
import org.libvirt.DomainBlockStats;
import org.libvirt.DomainInfo;
import org.libvirt.Error.ErrorNumber;
import org.libvirt.LibvirtException;
import org.libvirt.Network;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.w3c.dom.Element;

/** Lets recovery find panicked and hung guests through libvirt, and reset them. Calls block; any thread may call. */
public final class LibvirtGuests {
    private static final Logger LOG = LoggerFactory.getLogger(LibvirtGuests.class);
    private static final int AGENT_TIMEOUT_S = 5;

    /** libvirt's error codes for a timeout differ between releases, and its texts between languages. */
    private static final long TIMED_OUT_NS = TimeUnit.SECONDS.toNanos(AGENT_TIMEOUT_S - 1);

    private final HostVms vms;
    private final Libvirt guests;
    private final Libvirt networkDriver;
    private final Map<VmId, String> events = new ConcurrentHashMap<>();

    /** Make it before the first look at the VMs. */
    public LibvirtGuests(HostVms vms) {
        this.vms = vms;
        vms.listen(client -> client.onLifecycle(this::onEvent), () -> {});
        guests = new Libvirt(vms.uri());
        networkDriver = new Libvirt(vms.uri());
    }

    /** One thread at a time calls it. */
    public Panics panics() throws IOException {
        Map<VmId, String> kept = vms.recent().vms().values().stream()
                .filter(vm -> vm.status().hasPanicked())
                .collect(Collectors.toUnmodifiableMap(vm -> vm.status().vm(), HostVms.Vm::name));
        Map<VmId, String> news = Map.copyOf(events);
        news.forEach(events::remove);
        return new Panics(kept, news);
    }

    /** Waits some seconds for a silent guest agent, and holds up no other call meanwhile. */
    public Answer ask(VmId vm, long id) {
        try {
            return guests.call(connection -> connection.with(vm, domain -> ask(connection, vm, id, domain)))
                    .orElse(Answer.of(Reply.BUSY));
        } catch (IOException e) {
            LOG.debug("cannot ask the guest of VM {}: {}", vm, e.getMessage());
            return Answer.of(Reply.BUSY);
        }
    }

    /** The processes of the active VMs. It does not wait for any of them. */
    public Map<VmId, Qemu> qemus() throws IOException {
        Map<VmId, Qemu> found = new HashMap<>();
        vms.recent()
                .vms()
                .forEach((id, vm) -> Optional.of(vm.name())
                        .filter(any -> vm.isActive())
                        .flatMap(QemuUsage::of)
                        .flatMap(process ->
                                process.readMainThread(vm.name(), vm.status().id()))
                        .ifPresent(qemu -> found.put(id, qemu)));
        return found;
    }

    /** Whether a command waits for this run's qemu. If none does, it may send one, and then waits without a limit. */
    public boolean isAwaited(VmId vm, long id, boolean sendsCommand) throws IOException {
        // libvirt passes no command on while a VM starts or arrives.
        boolean isSettled = Optional.ofNullable(vms.recent().vms().get(vm))
                .filter(known -> known.status().isSettled())
                .isPresent();
        return guests.call(connection -> connection.withHandle(vm, domain -> {
                    boolean isAwaited = domain.id == id && domain.awaitsMonitor();
                    if (domain.id == id && !isAwaited && sendsCommand && isSettled) {
                        domain.maxDowntimeMs(); // Every qemu answers this at once, and it does not taint the VM.
                    }
                    return isAwaited;
                }))
                .orElse(false);
    }

    /** Resets this run of the VM if it is still in that state, and lets a panicked one run again. */
    public void reset(VmId vm, long id, boolean hasPanicked) throws IOException {
        boolean isDone = guests.call(connection -> connection.with(vm, domain -> {
                    if (!connection.isRun(
                            vm,
                            id,
                            now -> hasPanicked ? now.hasPanicked() : now.state() == DomainStatus.State.RUNNING)) {
                        return false;
                    }
                    if (!survivesReset(Xml.parse(domain.getXMLDesc(0)))) {
                        throw new IOException("a reset would shut it off, because of its on_reboot or launchSecurity");
                    }
                    domain.reset();
                    if (hasPanicked) {
                        domain.resume();
                    }
                    return true;
                }))
                .orElse(false);
        if (!isDone) {
            throw new IOException("its state has just changed");
        }
    }

    /** Pauses or resumes this run of the VM. Does nothing unless it runs, or was paused on request. */
    public void setPaused(VmId vm, long id, boolean isPaused) throws IOException {
        guests.call(connection -> connection.change(vm, domain -> {
            if (isPaused && connection.isRun(vm, id, now -> now.state() != DomainStatus.State.PAUSED)) {
                domain.suspend();
            } else if (!isPaused && connection.isRun(vm, id, now -> now.isPaused(DomainStatus.BY_USER))) {
                domain.resume();
            }
        }));
    }

    /** The bridge, or else the pool of devices, of each of these libvirt networks that this host has. */
    public Map<String, List<String>> devices(Set<String> networks) throws IOException {
        return networkDriver.ask(connection -> {
            Map<String, List<String>> devices = new HashMap<>();
            for (String name : connection.listNetworks()) {
                if (networks.contains(name)) {
                    Network network = connection.networkLookupByName(name);
                    devices.put(
                            name, devices(Xml.parse(Libvirt.using(network, Network::free, one -> one.getXMLDesc(0)))));
                }
            }
            return devices;
        });
    }

    /** Otherwise qemu exits, and libvirt reports that as its owner's shutdown. */
    static boolean survivesReset(Element domain) {
        return !Xml.text(domain, "on_reboot").equals("destroy")
                && Xml.first(domain, "launchSecurity").isEmpty();
    }

    /** The host routes the traffic of a NAT or routed network, whichever device it names. */
    static List<String> devices(Element network) {
        String bridge = Xml.attribute(network, "bridge", "name");
        return !bridge.isEmpty()
                ? List.of(bridge)
                : Stream.concat(Xml.all(network, "forward", "interface"), Xml.all(network, "forward", "pf"))
                        .map(device -> device.getAttribute("dev"))
                        .toList();
    }

    private static Answer ask(LibvirtClient connection, VmId vm, long id, Domain domain)
            throws LibvirtException, IOException {
        if (domain.getID() != id) {
            return Answer.of(Reply.BUSY);
        }
        // libvirt refuses at once to ask a guest that does not run.
        Reply reply = askAgent(domain);
        if (reply == Reply.ANSWERS || reply == Reply.FROZEN) {
            return Answer.of(reply);
        }
        if (!runs(domain)) {
            boolean hasPanicked = connection.isRun(vm, id, DomainStatus::hasPanicked);
            return Answer.of(hasPanicked && !hasJob(domain) ? Reply.PANICKED : Reply.BUSY);
        }
        if (reply != Reply.SILENT) {
            return Answer.of(reply);
        }
        return hasJob(domain) ? Answer.of(Reply.BUSY) : new Answer(reply, activity(domain));
    }

    private static Reply askAgent(Domain domain) {
        long begunNs = System.nanoTime();
        try {
            String answer = domain.qemuAgentCommand("{\"execute\":\"guest-fsfreeze-status\"}", AGENT_TIMEOUT_S, 0);
            return String.valueOf(answer).contains("frozen") ? Reply.FROZEN : Reply.ANSWERS;
        } catch (LibvirtException e) {
            return replyOf(e.getError().getCode(), System.nanoTime() - begunNs).orElseGet(() -> ping(domain));
        }
    }

    /** A guest agent may have the command for its freeze status disabled. */
    private static Reply ping(Domain domain) {
        try {
            domain.qemuAgentCommand("{\"execute\":\"guest-ping\"}", AGENT_TIMEOUT_S, 0);
            return Reply.ANSWERS;
        } catch (LibvirtException e) {
            return Reply.ABSENT;
        }
    }

    /** Empty if the guest agent may have refused the command. */
    static Optional<Reply> replyOf(ErrorNumber error, long tookNs) {
        return switch (error) {
            // Another caller has the guest agent, such as a backup that is freezing the file systems.
            case VIR_ERR_OPERATION_TIMEOUT, VIR_ERR_OPERATION_INVALID -> Optional.of(Reply.BUSY);
            case VIR_ERR_AGENT_UNRESPONSIVE -> Optional.of(tookNs >= TIMED_OUT_NS ? Reply.SILENT : Reply.ABSENT);
            case VIR_ERR_ARGUMENT_UNSUPPORTED -> Optional.of(Reply.ABSENT);
            case VIR_ERR_UNKNOWN -> Optional.of(Reply.SILENT).filter(any -> tookNs >= TIMED_OUT_NS);
            default -> Optional.empty();
        };
    }

    /** Received packets do not count: a dead guest gets broadcasts too. */
    private static long activity(Domain domain) throws LibvirtException, IOException {
        DomainDefinition live = DomainDefinition.parse(domain.getXMLDesc(0));
        long count = 0;
        if (live.disks().stream().anyMatch(disk -> !disk.chain().isEmpty())) {
            DomainBlockStats allDisks = domain.blockStats("");
            count = allDisks.rd_req + allDisks.wr_req;
        }
        for (Element target :
                Xml.all(live.xml(), "devices", "interface", "target").toList()) {
            count += domain.interfaceStats(target.getAttribute("dev")).tx_packets;
        }
        return count;
    }

    private static boolean runs(Domain domain) throws LibvirtException {
        return domain.getInfo().state == DomainInfo.DomainState.VIR_DOMAIN_RUNNING;
    }

    /** A migration, save, dump or backup. */
    private static boolean hasJob(Domain domain) throws LibvirtException {
        return domain.getJobInfo().getType() != 0;
    }

    private void onEvent(DomainHandle domain, int event, int detail) {
        if (event == LibvirtClient.Lifecycle.CRASHED) {
            events.put(domain.vm, domain.name);
        }
    }
}
