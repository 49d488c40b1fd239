import { useEvents } from "../api";
import { count, time } from "../format";
import type { Cell } from "../model";
import { Listing, Panel } from "../parts";
import { link } from "../route";
import type { CellEvent } from "../server";
import { Attention } from "./Attention";
import { Timeline } from "./Timeline";

const EVENTS_MAX = 1_000;
/** A host that reboots quickly is back before its VMs have restarted elsewhere. */
const AFTERMATH_MS = 10 * 60_000;

export function Incidents({ cell, selected }: { cell: Cell; selected: string | null }) {
    const starts = useEvents(cell, { kind: "host-down", limit: EVENTS_MAX });
    const all = starts.data ?? [];
    const start = selected ? all.find((event) => event.id === selected) : all[0];
    const next = start && all.filter((event) => event.host === start.host && event.atMs > start.atMs).at(-1);
    return (
        <div class="columns sidebar">
            <Panel title="Incidents">
                <Listing of={starts} empty="No incident is recorded.">
                    {(rows) => (
                        <nav aria-label="Incidents">
                            {rows.map((event) => (
                                <a
                                    key={event.id}
                                    href={link("incidents", { id: event.id })}
                                    aria-current={event === start && "page"}
                                >
                                    {event.host} at {time(event.atMs)}
                                </a>
                            ))}
                        </nav>
                    )}
                </Listing>
            </Panel>
            {start && <Incident cell={cell} start={start} untilMs={next && next.atMs - 1} />}
        </div>
    );
}

function Incident({ cell, start, untilMs }: { cell: Cell; start: CellEvent; untilMs?: number }) {
    const range = { host: start.host, sinceMs: start.atMs, untilMs };
    const back = useEvents(cell, { ...range, kind: "host-up" }).data?.at(-1);
    const endMs = back ? Math.min(back.atMs + AFTERMATH_MS, untilMs ?? Infinity) : untilMs;
    const { data, error } = useEvents(cell, { ...range, untilMs: endMs, limit: EVENTS_MAX });
    const events = data?.filter((event) => event.kind !== "pending").reverse();
    const current = untilMs ? undefined : cell.status.incidents.find((incident) => incident.host === start.host);
    const vms = (kind: string) => new Set(data?.filter((event) => event.kind === kind).map((event) => event.vm)).size;
    const isCut = data?.length === EVENTS_MAX;
    const past = `${count(vms("vm-moved"), "VM")} moved${vms("vm-down") ? `, and ${vms("vm-down")} stayed down at first` : ""}.`;
    const note = [
        current ? current.headline : !isCut && past,
        !current && back && `The host was back at ${time(back.atMs)}.`,
        isCut && "Only the newest events are shown; the history has all.",
    ];
    return (
        <div class="stack">
            {!untilMs && (current || !back) && <Attention cell={cell} host={start.host} />}
            <Panel title={`${start.host} at ${time(start.atMs)}`} note={data && note.filter(Boolean).join(" ")}>
                <Timeline cell={cell} events={{ data: events, error }} startMs={start.atMs} />
            </Panel>
        </div>
    );
}
