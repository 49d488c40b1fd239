import { Fragment } from "preact";
import { useState } from "preact/hooks";
import { count, duration } from "../format";
import { type Cell, type Viewer, vmsOn } from "../model";
import { type Host, type HostAction, hostActions } from "../offers";
import { Badge, HostLink, Next, Panel, Table, VmNames } from "../parts";
import { link } from "../route";
import type { HostCondition } from "../server";
import { byUrgency, DrainBadge, HOST_STATES, HostBadge, SELF_FENCING } from "../states";
import { Remaining } from "./Drain";
import { HOST_ACTIONS, HostDialog } from "./HostDialog";

/** With more hosts, the overview has a row only for those that are not simply up. */
const ROWS_MAX = 6;
/** Of the VMs under each host in the overview. */
const NAMES_IN_SUMMARY = 8;

interface Props {
    cell: Cell;
    viewer: Viewer;
}

function hostsOf(cell: Cell): Host[] {
    const live = new Map(cell.hosts.map((host) => [host.host, host]));
    return cell.status.hosts
        .map((host) => ({ ...live.get(host.host), ...host }))
        .sort((a, b) => Number(a.state === "up") - Number(b.state === "up"));
}

export function HostSummary(props: Props) {
    const hosts = hostsOf(props.cell);
    const isLarge = hosts.length > ROWS_MAX;
    const rows = isLarge ? hosts.filter((host) => host.state !== "up" || host.drained).slice(0, ROWS_MAX) : hosts;
    return (
        <Panel title="Hosts">
            <HostTable {...props} hosts={rows} names={NAMES_IN_SUMMARY} />
            {isLarge && (
                <div class="tiles">
                    {props.cell.status.hosts.map((host) => (
                        <Tile key={host.host} host={host} />
                    ))}
                </div>
            )}
        </Panel>
    );
}

export function Hosts({ only, ...props }: Props & { only: string | null }) {
    const hosts = hostsOf(props.cell).filter((host) => !only || host.host === only);
    return (
        <Panel title={only ? `Host ${only}` : "Hosts"} note={!hosts.length && "The cell has no such host."}>
            <HostTable {...props} hosts={hosts} />
        </Panel>
    );
}

function Tile({ host }: { host: HostCondition }) {
    const [label, tone] = HOST_STATES[host.state];
    const alerts = host.alerts.length ? `, ${count(host.alerts.length, "alert")}` : "";
    return (
        <a
            class={`badge ${alerts && tone === "good" ? "warn" : tone}`}
            href={link("hosts", { host: host.host })}
            title={`${host.host}: ${label}, ${count(host.vms, "VM")}${alerts}`}
        >
            {host.host}
        </a>
    );
}

function HostTable({ cell, viewer, hosts, names }: Props & { hosts: Host[]; names?: number }) {
    const [chosen, choose] = useState<{ host: Host; action: HostAction }>();
    const rows = hosts.map((host) => (
        <Fragment key={host.host}>
            <tr>
                <HostColumns host={host} />
                <td>
                    {viewer.mayOperate &&
                        hostActions(cell, host).map((action) => (
                            <button
                                key={action}
                                aria-label={`${HOST_ACTIONS[action].label} ${host.host}`}
                                onClick={() => choose({ host, action })}
                            >
                                {HOST_ACTIONS[action].label}
                            </button>
                        ))}
                </td>
            </tr>
            <Details cell={cell} host={host} names={names} />
        </Fragment>
    ));
    return (
        <>
            {rows.length > 0 && (
                <Table columns={["Host", "State", "VMs", "Lease left", "Self-fencing", ""]}>{rows}</Table>
            )}
            {chosen && <HostDialog {...chosen} cell={cell} viewer={viewer} onClose={() => choose(undefined)} />}
        </>
    );
}

/** What the coordinator says of a host that is not simply up, and the host's VMs. */
function Details({ cell, host, names }: { cell: Cell; host: Host; names?: number }) {
    const vms = vmsOn(cell, host.host);
    if (host.state === "up" && !host.nextStep && !vms.length) return null;
    return (
        <tr class="continued">
            <td />
            <td colSpan={5} class="text note">
                {host.state !== "up" && <p>{host.text}</p>}
                {host.nextStep !== cell.status.nextStep && <Next step={host.nextStep} />}
                {host.remaining.length ? (
                    <Remaining cell={cell} host={host} />
                ) : (
                    <VmNames vms={vms.sort(byUrgency)} shown={names} more={link("vms", { host: host.host })} />
                )}
            </td>
        </tr>
    );
}

function HostColumns({ host }: { host: Host }) {
    const remainingMs = Math.max(0, host.leaseRemainingMs ?? 0);
    return (
        <>
            <th scope="row">
                <HostLink host={host.host} />
            </th>
            <td>
                <HostBadge state={host.state} /> <DrainBadge host={host} />{" "}
                {host.alerts.length > 0 && <Badge tone="warn">{count(host.alerts.length, "alert")}</Badge>}
            </td>
            <td data-label="VMs">
                <a href={link("vms", { host: host.host })}>{host.vms}</a>
            </td>
            <td class="lease" data-label="Lease">
                {host.leaseMs ? (
                    <>
                        <meter
                            aria-label="Lease left"
                            value={remainingMs / host.leaseMs}
                            low={0.25}
                            high={0.5}
                            optimum={1}
                        />{" "}
                        {duration(remainingMs)}
                    </>
                ) : (
                    "–"
                )}
            </td>
            <td data-label="Self-fencing">
                {host.answers && !host.suspendedForMs ? SELF_FENCING[host.selfFencing] : "–"}
            </td>
        </>
    );
}
