import { Fragment } from "preact";
import { useState } from "preact/hooks";
import { count, duration } from "../format";
import type { Cell, Viewer } from "../model";
import { Badge, HostLink, Next, Panel, Table } from "../parts";
import { link } from "../route";
import type { HostCondition, LiveHost } from "../server";
import { HOST_STATES, HostBadge, SELF_FENCING } from "../states";
import { type Action, ACTIONS, ActionDialog } from "./ActionDialog";

/** With more hosts, the overview has a row only for those that are not simply up. */
const ROWS_MAX = 6;
const MAY_BE_DEAD = new Set(["unreachable", "suspected", "fencing"]);

export type Host = HostCondition & Partial<LiveHost>;

interface Props {
    cell: Cell;
    viewer: Viewer;
}

function offered(host: Host, cell: Cell): Action[] {
    const actions: Action[] = [];
    if (!host.answers && host.incarnation && MAY_BE_DEAD.has(host.state)) actions.push("confirm-dead");
    if (host.state === "awaiting-release") actions.push("release");
    // A host that qf cell reboot has drained may be half upgraded.
    if (host.drained && !host.drainedForReboot) actions.push("resume");
    if (!host.drained && host.answers && cell.recovers) actions.push("drain");
    return actions;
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
            <HostTable {...props} hosts={rows} />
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

function HostTable({ cell, viewer, hosts }: Props & { hosts: Host[] }) {
    // Keeps the host as the operator saw it: a confirmation must not carry over to a later incarnation.
    const [chosen, choose] = useState<{ host: Host; action: Action }>();
    const rows = hosts.map((host) => (
        <Fragment key={host.host}>
            <tr>
                <HostColumns host={host} />
                <td>
                    {viewer.mayOperate &&
                        offered(host, cell).map((action) => (
                            <button
                                key={action}
                                aria-label={`${ACTIONS[action].label} ${host.host}`}
                                onClick={() => choose({ host, action })}
                            >
                                {ACTIONS[action].label}
                            </button>
                        ))}
                </td>
            </tr>
            {(host.state !== "up" || host.nextStep) && (
                <tr class="continued">
                    <td />
                    <td colSpan={5} class="text note">
                        <p>{host.text}</p>
                        {!cell.status.incidents.some((one) => one.host === host.host) && <Next step={host.nextStep} />}
                    </td>
                </tr>
            )}
        </Fragment>
    ));
    return (
        <>
            {rows.length > 0 && (
                <Table columns={["Host", "State", "VMs", "Lease left", "Self-fencing", ""]}>{rows}</Table>
            )}
            {chosen && <ActionDialog {...chosen} cell={cell} viewer={viewer} onClose={() => choose(undefined)} />}
        </>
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
                <HostBadge state={host.state} /> {host.drained && <Badge tone="plain">drained</Badge>}{" "}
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
