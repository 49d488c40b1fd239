import { useEvents, usePolled } from "../api";
import { time } from "../format";
import type { Cell, Viewer } from "../model";
import { Badge, Listing, Panel } from "../parts";
import { link } from "../route";
import type { IncidentList, IncidentSummary } from "../server";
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

function title({ host, planned, atMs }: IncidentSummary): string {
    return `${host} ${planned ? "was shut down" : "failed"} at ${time(atMs)}`;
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
                <Timeline cell={props.cell} events={{ data: events, error }} startMs={atMs} />
            </Panel>
        </div>
    );
}
