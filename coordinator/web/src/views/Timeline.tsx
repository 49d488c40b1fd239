import type { Loaded } from "../api";
import { duration, time } from "../format";
import type { Cell } from "../model";
import { Badge, Listing, type Tone, VmLink } from "../parts";
import { link } from "../route";
import type { CellEvent, Evidence } from "../server";

export const KINDS: Record<string, [label: string, tone: Tone]> = {
    "host-down": ["incident", "warn"],
    failed: ["failed", "bad"],
    planned: ["planned", "plain"],
    suspected: ["suspected", "warn"],
    claim: ["fencing", "warn"],
    fenced: ["fenced", "plain"],
    "host-up": ["back", "good"],
    unreachable: ["no answer", "plain"],
    reachable: ["answers", "plain"],
    alert: ["alert", "warn"],
    "alert-cleared": ["cleared", "good"],
    pending: ["waiting", "plain"],
    // A permit is no start, and the start may fail.
    allow: ["permit", "plain"],
    refuse: ["refused", "bad"],
    cancelled: ["cancelled", "plain"],
    requested: ["asked", "plain"],
    "request-failed": ["not done", "bad"],
    "policy-changed": ["policy", "plain"],
    drain: ["drain", "plain"],
    "vm-stopped": ["stopped", "plain"],
    "vm-ended": ["ended", "bad"],
    "vm-moved": ["new host", "plain"],
    "vm-up": ["running", "good"],
    "start-failed": ["start failed", "bad"],
    "migration-failed": ["not migrated", "bad"],
    "vm-down": ["down", "bad"],
    "reboot-running": ["reboot", "plain"],
    "reboot-halted": ["reboot halted", "bad"],
    "reboot-ended": ["reboot ended", "plain"],
    cloudstack: ["CloudStack", "plain"],
};

export function KindBadge({ kind, failure }: { kind: string; failure?: boolean }) {
    const [label, tone] = KINDS[kind] ?? [kind, failure ? "bad" : "plain"];
    return <Badge tone={tone}>{label}</Badge>;
}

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
    const name = event.vm && (event.vmName ?? cell.names.get(event.vm) ?? event.vm);
    return (
        <li>
            <time title={new Date(event.atMs).toISOString()}>
                {startMs ? `+${Math.round((event.atMs - startMs) / 1_000)} s` : time(event.atMs)}
            </time>
            <KindBadge kind={event.kind} />
            <div>
                {event.vm && name && (
                    <>
                        <VmLink vm={event.vm} name={name} />
                        {event.destination && `, ${event.host} → ${event.destination}`}:{" "}
                    </>
                )}
                {event.vm && name ? event.text.replaceAll(event.vm, () => name) : event.text}{" "}
                {event.kind === "refuse" && <code>{event.code}</code>}
                {event.kind === "host-down" && !startMs && (
                    <a href={link("incidents", { host: event.host, at: event.atMs })}>Timeline</a>
                )}
                {event.wouldChange && <p>What would change the answer: {event.wouldChange}.</p>}
                {event.evidence.some((seen) => seen.who !== "catalog") && (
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
