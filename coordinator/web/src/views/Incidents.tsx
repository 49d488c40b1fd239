import { useEvents, usePolled } from "../api";
import { duration, groupBy, time } from "../format";
import type { Cell, Viewer } from "../model";
import { Badge, Listing, Panel, Table, VmNames } from "../parts";
import { link } from "../route";
import type { CellEvent, IncidentList, IncidentSummary } from "../server";
import { Attention } from "./Attention";
import { Timeline } from "./Timeline";

const ROWS_MAX = 1_000;
const ROUTINE = new Set(["pending", "vm-ended", "unreachable", "reachable"]);

interface Props {
    cell: Cell;
    viewer: Viewer;
}

/** A link names a host and a moment, because an incident's first event changes when an earlier report arrives. */
export function Incidents({ host, atMs, ...props }: Props & { host: string | null; atMs: number }) {
    const { data, error } = usePolled<IncidentList>(props.cell, "v1/incidents", { limit: ROWS_MAX });
    const selected = data?.incidents.find(
        (one) => !host || (one.host === host && one.sinceMs <= atMs && atMs <= (one.backMs ?? Infinity)),
    );
    return (
        <div class="columns sidebar">
            <Panel title="Incidents">
                <Listing of={{ data: data?.incidents, error }} empty="No incident is recorded.">
                    {(rows) => (
                        <nav aria-label="Incidents">
                            {rows.map((one) => (
                                <a
                                    key={one.id + String(one.sinceMs)}
                                    href={link("incidents", { host: one.host, at: one.sinceMs })}
                                    aria-current={one === selected && "page"}
                                >
                                    <strong>{title(one)}</strong>{" "}
                                    {!one.backMs && <Badge tone={one.down ? "bad" : "warn"}>not back</Badge>}
                                    <p>{one.outcome}</p>
                                </a>
                            ))}
                        </nav>
                    )}
                </Listing>
            </Panel>
            {selected && <Incident {...props} incident={selected} />}
            {data && host && !selected && (
                <p class="note">
                    No fencing and no restart followed when {host} went missing at {time(atMs)}.
                </p>
            )}
        </div>
    );
}

function title({ title, atMs }: IncidentSummary): string {
    return `${title} at ${time(atMs)}`;
}

function Incident({ incident, ...props }: Props & { incident: IncidentSummary }) {
    const { host, atMs, sinceMs, backMs, untilMs, outcome } = incident;
    const { data, error } = useEvents(props.cell, { host, sinceMs, untilMs, limit: ROWS_MAX });
    const events = data?.filter((event) => !ROUTINE.has(event.kind)).reverse();
    const note = [
        outcome,
        backMs && `The host was back at ${time(backMs)}.`,
        data?.length === ROWS_MAX && "Only the newest events are shown; the history has all.",
    ];
    return (
        <div class="stack">
            {(!backMs || incident.down > 0) && <Attention {...props} host={host} />}
            <Panel title={title(incident)} note={note.filter(Boolean).join(" ")}>
                <Outages cell={props.cell} incident={incident} events={data ?? []} />
                <Timeline cell={props.cell} events={{ data: events, error }} startMs={atMs} />
            </Panel>
        </div>
    );
}

/** Each VM with its own time. Those that were down equally long share a row. */
function Outages({ cell, incident, events }: { cell: Cell; incident: IncidentSummary; events: CellEvent[] }) {
    const recorded = new Map(events.map(({ vm, vmName }) => [vm, vmName]));
    const vms = incident.vms.map(({ vm, downMs }) => ({
        vm,
        name: cell.names.get(vm) ?? recorded.get(vm) ?? vm,
        outage: downMs === null ? "" : duration(Math.round(downMs / 1_000) * 1_000),
    }));
    if (!vms.length) return null;
    return (
        <Table columns={["Running again after", "VM"]} class="outages">
            {groupBy(vms, ({ outage }) => outage).map((group) => (
                <tr key={group[0].outage}>
                    <td class="name">{group[0].outage || <Badge tone="bad">not back</Badge>}</td>
                    <th scope="row">
                        <VmNames vms={group} shown={group.length} />
                    </th>
                </tr>
            ))}
        </Table>
    );
}
