import type { ComponentChildren } from "preact";
import { type Loaded, useEvents, useRead, withQuery } from "../api";
import { time } from "../format";
import type { Cell, Viewer } from "../model";
import { Badge, HostLink, Listing, Next, Panel, Table } from "../parts";
import type { FailedStart, Task, VmStory as Story } from "../server";
import { HostBadge, VmBadge } from "../states";
import { Alerts } from "./Alerts";
import { Migrations } from "./Migrations";
import { PolicyList } from "./PolicyDialog";
import { Retry } from "./Retry";
import { OpenTasks } from "./Tasks";
import { KindBadge, Timeline } from "./Timeline";
import { useVmActions } from "./VmActions";

interface Props {
    cell: Cell;
    viewer: Viewer;
    tasks: Loaded<Task[]>;
    vm: string;
}

export function VmStory({ cell, viewer, tasks, vm }: Props) {
    // Not every change of a condition is an event, so the story follows the stream's clock.
    const { data, error } = useRead<Story>(
        withQuery(`v1/vms/${encodeURIComponent(vm)}`, { cell: cell.cell }),
        Math.floor(cell.monotonicMs / 2_000),
    );
    const { catalog, buttons, dialog } = useVmActions(cell, viewer);
    const id = data?.condition.vm ?? vm;
    const policy = catalog.data?.policies.get(id);
    // The catalog is read less often than the list of stopped VMs changes.
    const isGone = cell.recovers && data?.condition.state === "stopped" && !cell.stopped.some((one) => one.vm === id);
    return (
        <>
            <Listing of={{ data: data && [data], error }} empty="">
                {([story]) =>
                    story && (
                        <>
                            <Condition cell={cell} viewer={viewer} story={story}>
                                {isGone && <p>The cell knows no definition of it.</p>}
                                {!isGone && catalog.data?.transient.has(id) && (
                                    <p>It is transient, so it ceases to exist when it stops.</p>
                                )}
                                {!isGone && buttons(story.condition)}
                            </Condition>
                            <OpenTasks tasks={tasks} vm={id} />
                            <Migrations cell={cell} vm={story.condition.vm} />
                            <FailedStarts
                                starts={story.failedStarts.filter(
                                    ({ reason }) => !story.condition.reason.includes(reason),
                                )}
                            />
                            <Alerts alerts={story.condition.alerts} />
                            {policy && (
                                <Panel title="Policy">
                                    <PolicyList policy={policy} />
                                </Panel>
                            )}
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
                <VmBadge vm={condition} /> <strong>{headline}</strong>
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
