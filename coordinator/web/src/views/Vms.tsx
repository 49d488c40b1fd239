import { useMemo, useState } from "preact/hooks";
import { count } from "../format";
import type { Cell } from "../model";
import { Badge, HostLink, Panel, Table, type Tone, VmNames } from "../parts";
import type { VmCondition } from "../server";
import { byUrgency, VmBadge } from "../states";

const PAGE_SIZE = 50;

const RISKS: Record<string, [tone: Tone, label: string] | undefined> = {
    "at-risk": ["warn", "at risk"],
    "risk-accepted": ["plain", "risk accepted"],
    "older-agent": ["plain", "older agent"],
};

/** Some clouds write UUIDs without dashes. */
function matches({ name, vm, host, state, code }: VmCondition, words: string[]): boolean {
    const text = `${name} ${vm} ${vm.replaceAll("-", "")} ${host} ${state} ${code}`.toLowerCase();
    return words.every((word) => text.includes(word));
}

export function Vms({ cell, host }: { cell: Cell; host: string | null }) {
    const rows = useMemo(() => [...cell.vms].sort(byUrgency), [cell.vms]);
    const [{ search, wanted }, show] = useState({ search: "", wanted: 0 });
    const found = useMemo(() => {
        const words = search.toLowerCase().split(/\s+/);
        return rows.filter((row) => (!host || row.host === host) && matches(row, words));
    }, [rows, host, search]);
    const pages = Math.max(1, Math.ceil(found.length / PAGE_SIZE));
    const page = Math.min(wanted, pages - 1);
    return (
        <Panel title={host ? `VMs on ${host}` : "VMs"}>
            <div class="tools">
                <input
                    type="search"
                    aria-label="Search VMs"
                    placeholder="Name, UUID, host or state"
                    onInput={(event) => show({ search: event.currentTarget.value, wanted: 0 })}
                />
                <span class="note" role="status">
                    {count(found.length, "VM")}, page {page + 1} of {pages}
                </span>
                <button disabled={page === 0} onClick={() => show({ search, wanted: page - 1 })}>
                    Previous
                </button>
                <button disabled={page === pages - 1} onClick={() => show({ search, wanted: page + 1 })}>
                    Next
                </button>
            </div>
            <VmTable cell={cell} rows={found.slice(page * PAGE_SIZE, (page + 1) * PAGE_SIZE)} />
        </Panel>
    );
}

function RiskBadge({ code }: { code: string }) {
    const risk = RISKS[code];
    return risk ? <Badge tone={risk[0]}>{risk[1]}</Badge> : null;
}

function VmTable({ cell, rows }: { cell: Cell; rows: VmCondition[] }) {
    return (
        <Table columns={["Name", "Host", "State", "Reason"]}>
            {rows.map((row) => (
                <tr key={row.vm}>
                    <th scope="row">
                        <VmNames vms={[row]} />
                    </th>
                    <td class="name" data-label="on">
                        <HostLink host={row.host} />
                        {row.destination && ` → ${row.destination}`}
                    </td>
                    <td class="name">
                        <VmBadge state={row.state} /> <RiskBadge code={row.code} />{" "}
                        {cell.unprotected.includes(row.vm) && <Badge tone="plain">not protected</Badge>}
                    </td>
                    <td class="text">
                        {row.reason}
                        {row.alerts.map((alert) => (
                            <p key={alert.code}>
                                <Badge tone="warn">{alert.code}</Badge> {alert.text}
                            </p>
                        ))}
                    </td>
                </tr>
            ))}
        </Table>
    );
}
