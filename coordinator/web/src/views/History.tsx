import { useEvents, usePolled } from "../api";
import { time } from "../format";
import type { Cell } from "../model";
import { Badge, Listing, Panel, Table } from "../parts";
import { link, refine } from "../route";
import type { Audit } from "../server";
import { KINDS, Timeline } from "./Timeline";

const PAGE_SIZE = 200;

interface Props {
    cell: Cell;
    host: string | null;
    kind: string | null;
    untilMs: string | null;
}

export function History({ cell, host, kind, untilMs }: Props) {
    const events = useEvents(cell, { host, kind, untilMs, limit: PAGE_SIZE });
    const lastMs = events.data?.[PAGE_SIZE - 1]?.atMs;
    // Pages overlap by one millisecond, unless a whole page shares it.
    const until = lastMs && lastMs === Number(untilMs) ? lastMs - 1 : lastMs;
    return (
        <div class="columns">
            <Panel title={host ? `Events of ${host}` : "Events"}>
                <div class="tools">
                    <label>
                        Show{" "}
                        <select value={kind ?? ""} onChange={(event) => refine({ kind: event.currentTarget.value })}>
                            <option value="">everything</option>
                            {Object.entries(KINDS).map(([id, [label]]) => (
                                <option key={id} value={id}>
                                    {label}
                                </option>
                            ))}
                        </select>
                    </label>
                    {untilMs && <a href={link("history", { host, kind })}>Newest</a>}
                    {until && <a href={link("history", { host, kind, until })}>Older</a>}
                </div>
                <Timeline cell={cell} events={events} />
            </Panel>
            <OperatorCalls cell={cell} />
        </div>
    );
}

function OperatorCalls({ cell }: { cell: Cell }) {
    const { data, error } = usePolled<Audit>(cell, "v1/audit", { role: "operate" });
    return (
        <Panel title="Operator actions" note="The newest 50, in all cells of this coordinator.">
            <Listing of={{ data: data?.calls, error }} empty="Nothing is recorded.">
                {(calls) => (
                    <Table columns={["Time", "By", "Call and reason", "Result"]}>
                        {calls.map((call) => (
                            <tr key={call.seq}>
                                <td>{time(call.at)}</td>
                                <td>
                                    {call.by}
                                    {!call.authenticated && " (unverified)"}
                                </td>
                                <td class="text">
                                    <code>{call.call}</code>
                                    <p>{call.why}</p>
                                </td>
                                <td>
                                    {call.status >= 200 && call.status < 300 ? (
                                        <Badge tone="good">accepted</Badge>
                                    ) : (
                                        <Badge tone="warn">{call.status ? `HTTP ${call.status}` : "unknown"}</Badge>
                                    )}
                                </td>
                            </tr>
                        ))}
                    </Table>
                )}
            </Listing>
        </Panel>
    );
}
