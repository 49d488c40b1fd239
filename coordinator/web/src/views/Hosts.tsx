import { useState } from "preact/hooks";
import { useRecovery } from "../api";
import { duration } from "../format";
import type { Cell, Host, Recovery } from "../model";
import { Badge, Panel, Table } from "../parts";
import { link } from "../route";
import { type Action, ACTIONS, ActionDialog } from "./ActionDialog";

const STATES: Record<string, string> = { "proven-gone": "fenced", claimed: "being fenced", latched: "lease lost" };

function isDrained(host: Host, recovery?: Recovery): boolean {
    return recovery?.drained.some((entry) => entry.host === host.host) ?? false;
}

function offered(host: Host, recovery?: Recovery): Action[] {
    const actions: Action[] = [];
    if (!host.answers && host.incarnation && !["proven-gone", "shut-down"].includes(host.state))
        actions.push("confirm-dead");
    if (host.alerts.includes("release-awaited")) actions.push("release");
    if (isDrained(host, recovery)) actions.push("resume");
    else if (host.answers && recovery && recovery.mode !== "off") actions.push("drain");
    return actions;
}

function urgency(host: Host): number {
    return host.state === "joined" ? Math.min(host.alerts.length, 1) : 2;
}

export function Hosts({ cell, mayOperate, anonymous }: { cell: Cell; mayOperate: boolean; anonymous: boolean }) {
    const recovery = useRecovery(cell);
    // Keeps the host as the operator saw it: a confirmation must not carry over to a later incarnation.
    const [chosen, choose] = useState<{ host: Host; action: Action }>();
    const hosts = [...cell.hosts].sort((a, b) => urgency(b) - urgency(a));
    return (
        <Panel title="Hosts">
            <div class="hosts">
                <Table columns={["Host", "State", "VMs", "Lease", "Self-fence", "Actions"]}>
                    {hosts.map((host) => (
                        <tr key={host.host}>
                            <HostColumns cell={cell} host={host} drained={isDrained(host, recovery)} />
                            <td>
                                {mayOperate &&
                                    offered(host, recovery).map((action) => (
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
                    ))}
                </Table>
            </div>
            {chosen && (
                <ActionDialog
                    {...chosen}
                    cell={cell.cell}
                    enabled={mayOperate}
                    anonymous={anonymous}
                    onClose={() => choose(undefined)}
                />
            )}
        </Panel>
    );
}

function HostColumns({ cell, host, drained }: { cell: Cell; host: Host; drained: boolean }) {
    const remainingMs = Math.max(0, host.leaseRemainingMs ?? 0);
    return (
        <>
            <th scope="row">
                <a href={link("history", { host: host.host })}>{host.host}</a>
            </th>
            <td>
                <Badge tone={host.down ? "bad" : urgency(host) ? "warn" : "good"}>
                    {STATES[host.state] ?? host.state}
                </Badge>{" "}
                {drained && <Badge tone="plain">drained</Badge>}
            </td>
            <td>
                <a href={link("vms", { host: host.host })}>{cell.vms.filter((vm) => vm.host === host.host).length}</a>
            </td>
            <td class="lease">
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
            <td>
                {host.action ?? "–"}
                {host.armed && ", armed"}
            </td>
        </>
    );
}
