import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import { type Catalog, rules } from "../catalog";
import { count } from "../format";
import type { Cell, Viewer } from "../model";
import { Badge, HostLink, Panel, Table, type Tone, VmLink } from "../parts";
import { refine, useRoute } from "../route";
import type { VmCondition } from "../server";
import { byUrgency, SEVERITY_TONES, VmBadge } from "../states";
import { useVmActions } from "./VmActions";

const PAGE_SIZE = 50;
/** For one action. A dialog follows each of them. */
const SELECTED_MAX = 500;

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
function searchText({ name, vm, host, state, code }: VmCondition, catalog?: Catalog): string {
    const policy = catalog?.policies.get(vm);
    const ruled = policy ? rules(policy).join(" ") : "";
    return `${name} ${vm} ${vm.replaceAll("-", "")} ${host} ${state} ${code} ${ruled}`.toLowerCase();
}

function isCalm({ state, code }: VmCondition): boolean {
    return (state === "running" || state === "stopped") && CODES[code]?.[0] !== "warn";
}

/** VMs with a problem come first. */
function sorted({ vms, stopped }: Cell): VmCondition[] {
    const active = new Set(vms.map(({ vm }) => vm));
    return [...vms, ...stopped.filter(({ vm }) => !active.has(vm))].sort(
        (a, b) => Number(isCalm(a)) - Number(isCalm(b)) || byUrgency(a, b),
    );
}

function useFound(all: VmCondition[], catalog: Catalog | undefined, host: string | null, search: string) {
    const indexed = useMemo(() => all.map((vm) => ({ vm, text: searchText(vm, catalog) })), [all, catalog]);
    return useMemo(() => {
        const words = search.toLowerCase().split(/\s+/);
        return indexed
            .filter(({ vm, text }) => (!host || vm.host === host) && words.every((word) => text.includes(word)))
            .map(({ vm }) => vm);
    }, [indexed, host, search]);
}

/** It outlasts a change of the search, so that VMs from several searches can be put together. */
function useSelection() {
    const [ids, setIds] = useState<ReadonlySet<string>>(new Set());
    const set = (vms: VmCondition[], isSelected: boolean) => {
        const next = new Set(ids);
        vms.forEach(({ vm }) => (isSelected ? next.add(vm) : next.delete(vm)));
        setIds(next);
    };
    return { has: ({ vm }: VmCondition) => ids.has(vm), set };
}

type Selection = ReturnType<typeof useSelection>;

export function Vms({ cell, viewer, host }: { cell: Cell; viewer: Viewer; host: string | null }) {
    const { query } = useRoute();
    const { catalog, buttons, buttonsForAll, dialog } = useVmActions(cell, viewer);
    const all = useMemo(() => sorted(cell), [cell.vms, cell.stopped]);
    const search = query.get("search") ?? "";
    const found = useFound(all, catalog.data, host, search);
    const selection = useSelection();
    const selects = viewer.mayOperate && cell.recovers;
    const pages = Math.max(1, Math.ceil(found.length / PAGE_SIZE));
    const page = Math.max(1, Math.min(Math.floor(Number(query.get("page"))) || 1, pages));
    return (
        <Panel title={host ? `VMs on ${host}` : "VMs"}>
            <div class="tools">
                <input
                    type="search"
                    aria-label="Search VMs"
                    placeholder="Name, UUID, host, state or rule"
                    value={search}
                    onInput={(event) => refine({ search: event.currentTarget.value, page: null })}
                />
                <span class="note" role="status">
                    {count(found.length, "VM")}, page {page} of {pages}
                </span>
                {pages > 1 && (
                    <div class="actions">
                        <button disabled={page === 1} onClick={() => refine({ page: page - 1 })}>
                            Previous
                        </button>
                        <button disabled={page === pages} onClick={() => refine({ page: page + 1 })}>
                            Next
                        </button>
                    </div>
                )}
            </div>
            {selects && <SelectionBar all={all} found={found} selection={selection} buttons={buttonsForAll} />}
            {catalog.error && <p class="notice bad">The policies are not available: {catalog.error}</p>}
            <Table
                columns={["Name", "Host", "State", ...(cell.recovers ? ["Priority", "Rules"] : []), "Reason", ""]}
                class="vms"
            >
                {found.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE).map((vm) => (
                    <Row key={vm.vm} cell={cell} vm={vm} catalog={catalog.data} selection={selects && selection}>
                        {buttons(vm)}
                    </Row>
                ))}
            </Table>
            {dialog}
        </Panel>
    );
}

interface BarProps {
    all: VmCondition[];
    found: VmCondition[];
    selection: Selection;
    buttons: (vms: VmCondition[]) => ComponentChildren;
}

function SelectionBar({ all, found, selection, buttons }: BarProps) {
    const selected = all.filter(selection.has);
    return (
        <div class="tools selection" role="group" aria-label="Selected VMs">
            <label>
                <input
                    type="checkbox"
                    checked={found.length > 0 && found.every(selection.has)}
                    onChange={(event) => selection.set(found, event.currentTarget.checked)}
                />
                Select all {found.length.toLocaleString("en")}
            </label>
            {selected.length > 0 && (
                <div class="actions">
                    {selected.length <= SELECTED_MAX ? buttons(selected) : `Select at most ${SELECTED_MAX} VMs.`}
                    <button onClick={() => selection.set(selected, false)}>Deselect ({selected.length})</button>
                </div>
            )}
        </div>
    );
}

interface RowProps {
    cell: Cell;
    vm: VmCondition;
    catalog?: Catalog;
    selection: Selection | false;
    children: ComponentChildren;
}

function Row({ cell, vm, catalog, selection, children }: RowProps) {
    const policy = catalog?.policies.get(vm.vm);
    const code = CODES[vm.code];
    return (
        <tr>
            <th scope="row" class="name">
                {selection && (
                    <input
                        type="checkbox"
                        aria-label={`Select ${vm.name}`}
                        checked={selection.has(vm)}
                        onChange={(event) => selection.set([vm], event.currentTarget.checked)}
                    />
                )}
                <VmLink vm={vm.vm} name={vm.name} />
            </th>
            <td class="name" data-label="on">
                <HostLink host={vm.host} />
                {vm.destination && ` → ${vm.destination}`}
            </td>
            <td class="name">
                <VmBadge vm={vm} /> {code && <Badge tone={code[0]}>{code[1]}</Badge>}{" "}
                {cell.unprotected.includes(vm.vm) && <Badge tone="plain">not protected</Badge>}{" "}
                {catalog?.transient.has(vm.vm) && <Badge tone="plain">transient</Badge>}
            </td>
            {cell.recovers && <td data-label="priority">{policy?.priority}</td>}
            {cell.recovers && <td class="text rules">{(policy && rules(policy).join("; ")) || undefined}</td>}
            <td class="text">
                {vm.reason || undefined}
                {vm.alerts.map((alert) => (
                    <p key={alert.code}>
                        <Badge tone={SEVERITY_TONES[alert.severity]}>{alert.code}</Badge> {alert.text}
                    </p>
                ))}
            </td>
            <td>{children}</td>
        </tr>
    );
}
