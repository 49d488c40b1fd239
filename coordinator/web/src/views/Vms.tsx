import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import { count } from "../format";
import type { Cell, Viewer } from "../model";
import { Badge, HostLink, Panel, Table, type Tone, VmNames } from "../parts";
import type { VmCondition } from "../server";
import { byUrgency, VmBadge } from "../states";
import { useVmActions } from "./VmActions";

const PAGE_SIZE = 50;

const CODES: Record<string, [tone: Tone, label: string] | undefined> = {
    "at-risk": ["warn", "at risk"],
    "risk-accepted": ["plain", "risk accepted"],
    "rule-broken": ["warn", "rule broken"],
    "rule-yielded": ["plain", "rule yielded"],
    "definitions-differ": ["warn", "definitions differ"],
    "not-started": ["warn", "not started"],
    starting: ["plain", "starting"],
    "guest-stopping": ["plain", "shutting down"],
    "older-agent": ["plain", "older agent"],
};

/** Some clouds write UUIDs without dashes. */
function searchText({ name, vm, host, state, code }: VmCondition): string {
    return `${name} ${vm} ${vm.replaceAll("-", "")} ${host} ${state} ${code}`.toLowerCase();
}

function isCalm({ state, code }: VmCondition): boolean {
    return (state === "running" || state === "stopped") && CODES[code]?.[0] !== "warn";
}

/** VMs with a problem come first. */
function indexed({ vms, stopped }: Cell) {
    const active = new Set(vms.map(({ vm }) => vm));
    return [...vms, ...stopped.filter(({ vm }) => !active.has(vm))]
        .sort((a, b) => Number(isCalm(a)) - Number(isCalm(b)) || byUrgency(a, b))
        .map((vm) => ({ vm, text: searchText(vm) }));
}

export function Vms({ cell, viewer, host }: { cell: Cell; viewer: Viewer; host: string | null }) {
    const rows = useMemo(() => indexed(cell), [cell.vms, cell.stopped]);
    const { buttons, dialog } = useVmActions(cell, viewer);
    const [{ search, wanted }, show] = useState({ search: "", wanted: 0 });
    const found = useMemo(() => {
        const words = search.toLowerCase().split(/\s+/);
        return rows
            .filter(({ vm, text }) => (!host || vm.host === host) && words.every((word) => text.includes(word)))
            .map(({ vm }) => vm);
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
                {pages > 1 && (
                    <div class="actions">
                        <button disabled={page === 0} onClick={() => show({ search, wanted: page - 1 })}>
                            Previous
                        </button>
                        <button disabled={page === pages - 1} onClick={() => show({ search, wanted: page + 1 })}>
                            Next
                        </button>
                    </div>
                )}
            </div>
            <VmTable cell={cell} rows={found.slice(page * PAGE_SIZE, (page + 1) * PAGE_SIZE)} buttons={buttons} />
            {dialog}
        </Panel>
    );
}

function CodeBadge({ code }: { code: string }) {
    const look = CODES[code];
    return look ? <Badge tone={look[0]}>{look[1]}</Badge> : null;
}

function VmTable({
    cell,
    rows,
    buttons,
}: {
    cell: Cell;
    rows: VmCondition[];
    buttons: (vm: VmCondition) => ComponentChildren;
}) {
    return (
        <Table columns={["Name", "Host", "State", "Reason", ""]} class="vms">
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
                        <VmBadge state={row.state} /> <CodeBadge code={row.code} />{" "}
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
                    <td>{buttons(row)}</td>
                </tr>
            ))}
        </Table>
    );
}
