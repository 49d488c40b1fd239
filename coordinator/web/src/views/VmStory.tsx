import type { ComponentChildren } from "preact";
import { useEvents, useRead, withQuery } from "../api";
import { time } from "../format";
import type { Cell, Viewer } from "../model";
import { Badge, HostLink, Listing, Next, Panel, Table } from "../parts";
import type { FailedStart, VmStory as Story } from "../server";
import { HostBadge, VmBadge } from "../states";
import { Alerts } from "./Alerts";
import { Migrations } from "./Migrations";
import { Retry } from "./Retry";
import { KindBadge, Timeline } from "./Timeline";
import { useVmActions } from "./VmActions";

export function VmStory({ cell, viewer, vm }: { cell: Cell; viewer: Viewer; vm: string }) {
    // Not every change of a condition is an event, so the story follows the stream's clock.
    const { data, error } = useRead<Story>(
        withQuery(`v1/vms/${encodeURIComponent(vm)}`, { cell: cell.cell }),
        Math.floor(cell.monotonicMs / 2_000),
    );
    const { buttons, dialog } = useVmActions(cell, viewer);
    return (
        <>
            <Listing of={{ data: data && [data], error }} empty="">
                {([story]) =>
                    story && (
                        <>
                            <Condition cell={cell} viewer={viewer} story={story}>
                                {buttons(story.condition)}
                            </Condition>
                            <Migrations cell={cell} vm={story.condition.vm} />
                            <FailedStarts
                                starts={story.failedStarts.filter(
                                    ({ reason }) => !story.condition.reason.includes(reason),
                                )}
                            />
                            <Alerts alerts={story.condition.alerts} />
                            <Steps story={story} />
                            <Verdicts cell={cell} vm={story.condition.vm} />
                        </>
                    )
                }
            </Listing>
            {dialog}
        </>
    );
}

function Condition({
    story,
    children,
    ...props
}: {
    cell: Cell;
    viewer: Viewer;
    story: Story;
    children: ComponentChildren;
}) {
    const { condition, headline, host, vmClass } = story;
    return (
        <Panel title={`VM ${condition.name}`}>
            <p class="text">
                <VmBadge state={condition.state} /> <strong>{headline}</strong>
            </p>
            {condition.reason && <p class="text">{condition.reason}</p>}
            <Next step={condition.nextStep} />
            <Retry {...props} vm={condition} />
            <p class="note">
                Host <HostLink host={condition.host} /> {host && <HostBadge state={host.state} />} · class {vmClass} ·{" "}
                <code>{condition.vm}</code>
            </p>
            {children}
        </Panel>
    );
}

/** Those whose reason the condition does not give. */
function FailedStarts({ starts }: { starts: FailedStart[] }) {
    if (!starts.length) return null;
    return (
        <Panel title="Failed attempts">
            <Table columns={["Reason", "On", "Attempts"]}>
                {starts.map(({ host, kind, count, reason }) => (
                    <tr key={host + kind}>
                        <td class="text">{reason}</td>
                        <td class="name">{host}</td>
                        <td>
                            <Badge tone="bad">
                                {count} failed {kind === "migration" ? "migration" : "start"}
                                {count > 1 && "s"}
                            </Badge>
                        </td>
                    </tr>
                ))}
            </Table>
        </Panel>
    );
}

function Steps({ story: { steps, historyTrouble } }: { story: Story }) {
    return (
        <Panel title="What happened">
            <Listing of={{ data: steps, error: historyTrouble }} empty="Nothing is recorded.">
                {(rows) => (
                    <ol class="timeline">
                        {rows.map(({ atMs, kind, failure, text }, i) => (
                            <li key={i}>
                                <time>{time(atMs)}</time>
                                <KindBadge kind={kind} failure={failure} />
                                <div>{text}</div>
                            </li>
                        ))}
                    </ol>
                )}
            </Listing>
        </Panel>
    );
}

function Verdicts({ cell, vm }: { cell: Cell; vm: string }) {
    const events = useEvents(cell, { vm, limit: 200 });
    return events.data?.length ? (
        <details class="panel">
            <summary>All events, with their evidence</summary>
            <Timeline cell={cell} events={events} />
        </details>
    ) : null;
}
