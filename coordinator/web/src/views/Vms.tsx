import { useMemo, useState } from "preact/hooks";
import { useEvents, useRecovery } from "../api";
import { count } from "../format";
import type { Cell, Vm } from "../model";
import { Badge, Panel, Table, type Tone } from "../parts";
import { link } from "../route";
import { Timeline } from "./Timeline";

const PAGE_SIZE = 50;
const NAMES = new Intl.Collator("en", { numeric: true });

interface Row extends Vm {
    code?: string;
    detail?: string | null;
}

const RISKS: Record<string, [tone: Tone, label: string] | undefined> = {
    "at-risk": ["warn", "at risk"],
    "risk-accepted": ["plain", "risk accepted"],
    "older-agent": ["plain", "older agent"],
};

/** The hosts' lists plus the VMs that wait for a restart, with those that do not run first. */
function useRows(cell: Cell): Row[] {
    const recovery = useRecovery(cell);
    return useMemo(() => {
        const noted = new Map(recovery?.vms.filter((vm) => vm.state !== "running" || vm.code).map((vm) => [vm.vm, vm]));
        const listed = new Set(cell.vms.map((vm) => vm.vm));
        return [
            ...cell.vms.map((vm) => ({ ...vm, code: noted.get(vm.vm)?.code, detail: noted.get(vm.vm)?.detail })),
            ...[...noted.values()].filter((vm) => vm.state !== "running" && !listed.has(vm.vm)),
        ].sort(
            (a, b) => Number(a.state === "running") - Number(b.state === "running") || NAMES.compare(a.name, b.name),
        );
    }, [cell.vms, recovery]);
}

/** Some clouds write UUIDs without dashes. */
function matches({ name, vm, host, state, code }: Row, words: string[]): boolean {
    const text = `${name} ${vm} ${vm.replaceAll("-", "")} ${host} ${state} ${code ?? ""}`.toLowerCase();
    return words.every((word) => text.includes(word));
}

export function Vms({ cell, host }: { cell: Cell; host: string | null }) {
    const rows = useRows(cell);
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

export function VmDetail({ cell, vm }: { cell: Cell; vm: string }) {
    const rows = useRows(cell).filter((row) => row.vm === vm);
    const events = useEvents(cell, { vm, limit: 200 });
    return (
        <>
            <Panel title={`VM ${cell.names.get(vm) ?? vm}`}>
                {rows.length ? <VmTable cell={cell} rows={rows} /> : <p>No host lists this VM.</p>}
            </Panel>
            <Panel title="Why it was refused or moved">
                <Timeline cell={cell} events={events} />
            </Panel>
        </>
    );
}

function RiskBadge({ code = "" }: { code?: string }) {
    const risk = RISKS[code];
    return risk ? <Badge tone={risk[0]}>{risk[1]}</Badge> : null;
}

function VmTable({ cell, rows }: { cell: Cell; rows: Row[] }) {
    return (
        <Table columns={["Name", "Host", "State", "UUID"]}>
            {rows.map(({ vm, name, host, state, code, detail }) => (
                <tr key={vm + host}>
                    <th scope="row" class="text">
                        <a href={link("vms", { vm })}>{name || vm}</a>
                    </th>
                    <td>{host}</td>
                    <td>
                        <Badge tone={state === "running" ? "good" : "warn"}>{state}</Badge>{" "}
                        {cell.unprotected.includes(vm) && <Badge tone="plain">not protected</Badge>}{" "}
                        <RiskBadge code={code} /> <span class="text">{detail}</span>
                    </td>
                    <td>
                        <code>{vm}</code>
                    </td>
                </tr>
            ))}
        </Table>
    );
}
