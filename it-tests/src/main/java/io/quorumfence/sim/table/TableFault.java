package io.quorumfence.sim.table;

import io.quorumfence.sim.world.SimHost;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;

/** The faults and the operators' commands of the table. A fault without a duration lasts until the run ends. */
enum TableFault {
    POWER_LOSS("a host and its BMC lose power", Kind.HOST, 0, Site::cutFeed),
    POWER_RETURNS("a host and its BMC lose power for 30 s", Kind.HOST, 30, (site, host) -> site.cutFeed(host, 30)),
    KERNEL_HANG("a host's kernel hangs", Kind.HOST, 0, Site::hangKernel),
    MAINTENANCE("a host is drained and shut down", Kind.HOST, 0, Site::maintain),
    AGENT_RESTART("an agent restarts within 5 s", Kind.HOST, 5, (site, host) -> {
        if (host.agent.isResponsive()) {
            host.upgrade(5 * Site.SECOND);
        }
    }),
    AGENT_DOWN("an agent stays down", Kind.HOST, 0, (site, host) -> {
        host.agent.stop();
        site.after(4, host.agent::stop); // also the successor of a restart that is under way
    }),
    LIBVIRT_HANG("a host's libvirt hangs", Kind.HOST, 0, (site, host) -> host.vms.libvirtHangs = host.up),
    QEMU_CRASH("a qemu crashes", Kind.HOST, 0, Site::crashQemu),
    MANAGEMENT_CABLE(
            "a host's management cable is pulled", Kind.HOST, 0, (site, host) -> site.cable(host, Site.MANAGEMENT, 1)),
    STORAGE_CABLE("a host's storage cable is pulled", Kind.HOST, 0, (site, host) -> {
        site.vms.disksLost(host);
        site.storagePort(host, 1);
    }),
    MANAGEMENT_SWITCH(
            "the management switch is down for 60 s",
            Kind.CELL,
            60,
            (site, host) -> site.during(60, site::managementSwitch)),
    STORAGE_SWITCH(
            "the storage switch is down for 60 s",
            Kind.CELL,
            60,
            (site, host) -> site.everywhere(60, site::storagePort)),
    STORAGE_STALL("all storage stalls for 60 s", Kind.CELL, 60, (site, host) -> site.everywhere(60, site::stall)),
    QUORUM_STORAGE_LOST(
            "one of three quorum storages is lost",
            Kind.CELL,
            0,
            (site, any) -> site.cell.hosts().forEach(host -> site.cell.faults.hang(host.index, 0, 1))),
    SLOW_STORAGE(
            "each storage request takes 250 ms",
            Kind.CELL,
            0,
            (site, any) -> site.cell.hosts().forEach(host -> site.cell.faults.latency(host.index, Site.SECOND / 4))),
    DEATH_STALLS_STORAGE(
            "a host goes off, and the storage that it carried stalls for 30 s", Kind.SINGLE, 30, (site, host) -> {
                site.switchOff(host);
                site.everywhere(30, site::stall);
            }),
    RESET_STALLS_STORAGE(
            "a host resets, and the storage that it carried stalls for 30 s", Kind.SINGLE, 30, (site, host) -> {
                DEATH_STALLS_STORAGE.strike.accept(site, host);
                site.switchOn(host);
            }),
    AGENT_HANG(
            "an agent hangs on its system disk",
            Kind.SINGLE,
            0,
            (site, host) -> host.agent.hangOnDisk(Long.MAX_VALUE / 4)),
    KEEPER_KILLED("the process that feeds the watchdog is killed", Kind.SINGLE, 1, (site, host) -> {
        host.keeper.die();
        site.after(1, host.keeper::resume);
    }),
    PACKET_LOSS("a quarter of all datagrams is lost", Kind.SINGLE, 0, (site, host) -> site.cell.faults.loss = 0.25),
    SHORT_HOST_STALL("a whole host stalls for 4 s", Kind.SINGLE, 4, (site, host) -> site.freeze(host, 4 * Site.SECOND)),
    LONG_HOST_STALL("a whole host stalls for 6 s", Kind.SINGLE, 6, (site, host) -> site.freeze(host, 6 * Site.SECOND)),
    SHORT_OUTAGE("storage and all networks fail for 7 s", Kind.SINGLE, 7, (site, host) -> outage(site, 7)),
    LONG_OUTAGE("storage and all networks fail for 15 s", Kind.SINGLE, 15, (site, host) -> outage(site, 15)),
    VM_START("`qf vm start`", Operator::start),
    VM_MOVE("`qf vm migrate` of a stopped VM, then its start", Operator::moveAndStart),
    VM_EDIT("`virsh edit` of a stopped VM, then its start", Operator::editAndStart),
    VM_SHUTDOWN("`qf vm shutdown`", (operator, host) -> operator.stop(host, false)),
    VM_STOP("`qf vm stop`", (operator, host) -> operator.stop(host, true)),
    HOST_DRAIN("`qf host drain`, then `qf host resume`", Operator::drainAndResume),
    HOST_REBOOT("`reboot`", Operator::reboot),
    CELL_HOLD("`qf cell hold` for 60 s", Kind.COMMAND, 60, (site, host) -> site.operator.hold(60)),
    CELL_SHUTDOWN("`qf cell shutdown`, then a boot of all hosts", (operator, host) -> operator.shutDownCell()),
    CELL_CANCEL("`qf cell shutdown`, cancelled after 6 s", (operator, host) -> operator.cancelCellShutdown());

    /** The faults that strike beside each command. Each takes away something that a command needs. */
    static final List<TableFault> BESIDE_COMMANDS =
            List.of(POWER_LOSS, POWER_RETURNS, AGENT_RESTART, AGENT_DOWN, LIBVIRT_HANG, STORAGE_STALL);

    /** How a fault is combined with others. */
    enum Kind {
        /** With another such fault, on the same host and on another. */
        HOST,
        CELL,
        /** Not at all: it is rare, or a pair in itself. */
        SINGLE,
        /** With each of {@link #BESIDE_COMMANDS}. */
        COMMAND
    }

    final String text;
    final Kind kind;
    final int seconds;

    @SuppressWarnings("ImmutableEnumChecker")
    final BiConsumer<Site, SimHost> strike;

    TableFault(String text, Kind kind, int seconds, BiConsumer<Site, SimHost> strike) {
        this.text = text;
        this.kind = kind;
        this.seconds = seconds;
        this.strike = strike;
    }

    TableFault(String text, BiConsumer<Operator, SimHost> command) {
        this(text, Kind.COMMAND, 0, (site, host) -> command.accept(site.operator, host));
    }

    /** Whether it is about one host, so that another fault can strike the same host or a different one. */
    boolean hasHost() {
        return kind == Kind.HOST
                || (kind == Kind.COMMAND
                        && !List.of(CELL_HOLD, CELL_SHUTDOWN, CELL_CANCEL).contains(this));
    }

    private static void outage(Site site, int seconds) {
        site.during(seconds, site::managementSwitch);
        site.everywhere(seconds, site::storagePort);
    }

    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
