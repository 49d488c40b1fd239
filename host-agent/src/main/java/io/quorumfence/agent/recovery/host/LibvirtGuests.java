package io.quorumfence.agent.recovery.host;

import io.quorumfence.agent.host.DomainDefinition;
import io.quorumfence.agent.probe.libvirt.LibvirtConnection;
import io.quorumfence.agent.probe.libvirt.LibvirtConnection.DomainState;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.GuestStates.Answer;
import io.quorumfence.model.recovery.GuestStates.Panics;
import io.quorumfence.model.recovery.GuestStates.Reply;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.libvirt.Domain;
import org.libvirt.DomainBlockStats;
import org.libvirt.DomainInfo;
import org.libvirt.Error.ErrorNumber;
import org.libvirt.LibvirtException;
import org.libvirt.Network;
import org.libvirt.event.DomainEvent;
import org.libvirt.event.DomainEventType;
import org.libvirt.event.LifecycleListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.w3c.dom.Element;

/**
 * Reaches guests through libvirt. Each call that may wait has a connection to itself, because libvirt serves only five
 * calls of one connection at a time.
 */
public final class LibvirtGuests implements GuestAccess {
    private static final Logger LOG = LoggerFactory.getLogger(LibvirtGuests.class);
    private static final int AGENT_TIMEOUT_S = 5;

    /** libvirt's error codes for a timeout differ between releases, and its texts between languages. */
    private static final long TIMED_OUT_NS = TimeUnit.SECONDS.toNanos(AGENT_TIMEOUT_S - 1);

    /** Each paused domain costs a call, and a panicked one is paused only if its reset was interrupted. */
    private static final int PAUSED_EVERY = 30;

    private static final int PAUSED = 3;
    private static final int PAUSED_AFTER_CRASH = 10;
    private static final int CRASHED = 6;

    private final String uri;
    private final Queue<LibvirtConnection> idle = new ConcurrentLinkedQueue<>();
    private final Map<VmId, String> events = new ConcurrentHashMap<>();
    private final LifecycleListener listener = this::onEvent;
    private @Nullable LibvirtConnection listening;
    private Map<VmId, String> kept = Map.of();
    private long looks;

    private interface Call<T> {
        T on(LibvirtConnection connection) throws LibvirtException, IOException;
    }

    /** Connects at the first call. */
    public LibvirtGuests(String uri) {
        this.uri = uri;
    }

    @Override
    public Panics panics() throws IOException {
        try {
            if (listening == null) {
                listening = LibvirtConnection.open(uri);
                listening.addLifecycleListener(listener);
            }
            Map<VmId, String> found = new HashMap<>();
            for (DomainState state : listening.halted(looks++ % PAUSED_EVERY == 0 || !kept.isEmpty())) {
                if (hasPanicked(state)) {
                    DomainStart.with(listening, state.vm(), Domain::getName)
                            .ifPresent(name -> found.put(state.vm(), name));
                }
            }
            kept = Map.copyOf(found);
        } catch (LibvirtException | IOException | LinkageError e) {
            disconnect();
            throw new IOException(e.getMessage(), e);
        }
        Map<VmId, String> news = Map.copyOf(events);
        news.forEach(events::remove);
        return new Panics(kept, news);
    }

    @Override
    public Answer ask(VmId vm, long id) {
        try {
            return borrow(connection -> DomainStart.with(connection, vm, domain -> ask(connection, vm, id, domain)))
                    .orElse(Answer.of(Reply.BUSY));
        } catch (IOException e) {
            LOG.debug("cannot ask the guest of VM {}: {}", vm, e.getMessage());
            return Answer.of(Reply.BUSY);
        }
    }

    @Override
    public void reset(VmId vm, long id, boolean hasPanicked) throws IOException {
        boolean isDone = borrow(connection -> DomainStart.with(connection, vm, domain -> {
                    if (domain.getID() != id || !(hasPanicked ? hasPanicked(connection, vm) : runs(domain))) {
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

    @Override
    public Map<String, List<String>> devices(Set<String> networks) throws IOException {
        return borrow(connection -> {
            Map<String, List<String>> devices = new HashMap<>();
            for (String name : connection.listNetworks()) {
                if (networks.contains(name)) {
                    Network network = connection.networkLookupByName(name);
                    try {
                        devices.put(name, devices(Xml.parse(network.getXMLDesc(0))));
                    } finally {
                        network.free();
                    }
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

    private static Answer ask(LibvirtConnection connection, VmId vm, long id, Domain domain)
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
            return Answer.of(hasPanicked(connection, vm) && !hasJob(domain) ? Reply.PANICKED : Reply.BUSY);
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

    private static boolean hasPanicked(LibvirtConnection connection, VmId vm) throws LibvirtException, IOException {
        return connection.halted(true).stream().anyMatch(state -> state.vm().equals(vm) && hasPanicked(state));
    }

    private static boolean hasPanicked(DomainState state) {
        return state.state() == CRASHED || (state.state() == PAUSED && state.reason() == PAUSED_AFTER_CRASH);
    }

    private <T> T borrow(Call<T> call) throws IOException {
        LibvirtConnection connection = idle.poll();
        try {
            connection = connection == null ? LibvirtConnection.open(uri) : connection;
            T result = call.on(connection);
            idle.add(connection);
            return result;
        } catch (LibvirtException | IOException | LinkageError e) {
            Optional.ofNullable(connection).ifPresent(LibvirtSession::close);
            throw new IOException(e.getMessage(), e);
        }
    }

    private int onEvent(Domain domain, DomainEvent event) {
        try {
            if (event.getType() == DomainEventType.CRASHED) {
                events.put(VmId.of(domain.getUUIDString()), domain.getName());
            }
        } catch (LibvirtException e) {
            LOG.debug("a libvirt event names no domain: {}", e.getMessage());
        }
        return 0;
    }

    private void disconnect() {
        if (listening == null) {
            return;
        }
        try {
            listening.removeLifecycleListener(listener);
        } catch (LibvirtException e) {
            LOG.debug("cannot deregister from libvirt: {}", e.getMessage());
        }
        LibvirtSession.close(listening);
        listening = null;
    }
}
