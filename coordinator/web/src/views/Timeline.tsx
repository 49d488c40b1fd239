import type { Loaded } from "../api";
import { duration, time } from "../format";
import type { Cell, CellEvent, Evidence } from "../model";
import { Badge, Listing, type Tone, VmLink } from "../parts";
import { link } from "../route";

export const KINDS: Record<string, [label: string, tone: Tone]> = {
    "host-down": ["incident", "bad"],
    suspected: ["suspected", "warn"],
    claim: ["fencing", "warn"],
    fenced: ["fenced", "plain"],
    "host-up": ["back", "good"],
    alert: ["alert", "warn"],
    "alert-cleared": ["cleared", "good"],
    pending: ["waiting", "plain"],
    allow: ["allowed", "good"],
    refuse: ["refused", "bad"],
    cancelled: ["cancelled", "plain"],
    "vm-moved": ["moved", "good"],
    cloudstack: ["CloudStack", "plain"],
};

/** With a start time, it shows times relative to that and opens the evidence against the host. */
export function Timeline({ cell, events, startMs }: { cell: Cell; events: Loaded<CellEvent[]>; startMs?: number }) {
    return (
        <Listing of={events} empty="Nothing is recorded.">
            {(rows) => (
                <ol class="timeline">
                    {rows.map((event) => (
                        <Entry key={event.id} cell={cell} event={event} startMs={startMs} />
                    ))}
                </ol>
            )}
        </Listing>
    );
}

function Entry({ cell, event, startMs }: { cell: Cell; event: CellEvent; startMs?: number }) {
    const [label, tone] = KINDS[event.kind] ?? [event.kind, "plain"];
    return (
        <li>
            <time title={new Date(event.atMs).toISOString()}>
                {startMs ? `+${Math.round((event.atMs - startMs) / 1_000)} s` : time(event.atMs)}
            </time>
            <Badge tone={tone}>{label}</Badge>
            <div>
                {event.vm && <VmLink cell={cell} vm={event.vm} />}{" "}
                {event.destination && `${event.host} → ${event.destination}: `}
                {event.text.replace(`VM ${event.vm}`, "the VM")} {event.kind === "refuse" && <code>{event.code}</code>}
                {event.kind === "host-down" && !startMs && <a href={link("incidents", { id: event.id })}>Timeline</a>}
                {event.wouldChange && <p>What would change the answer: {event.wouldChange}.</p>}
                {event.evidence.length > 0 && (
                    <details class="note" open={Boolean(startMs) && !event.vm}>
                        <summary>Evidence</summary>
                        <ul>
                            {event.evidence.map((seen, i) => (
                                <li key={i}>{sentence(seen)}</li>
                            ))}
                        </ul>
                    </details>
                )}
            </div>
        </li>
    );
}

function sentence({ who, host, saw, plane, ageMs }: Evidence): string {
    const age = ageMs === undefined ? "" : `, ${duration(ageMs)} earlier`;
    return `${who} about ${host}: ${saw}${plane ? ` (${plane})` : ""}${age}`;
}
