import { type Loaded, useEvents } from "../api";
import type { Cell, Viewer } from "../model";
import { Panel } from "../parts";
import { link } from "../route";
import type { Task } from "../server";
import { Alerts } from "./Alerts";
import { Attention } from "./Attention";
import { Hosts, HostSummary } from "./Hosts";
import { Latency } from "./Latency";
import { Load } from "./Load";
import { Migrations } from "./Migrations";
import { Risks } from "./Risks";
import { OpenTasks } from "./Tasks";
import { Timeline } from "./Timeline";
import { Visibility } from "./Visibility";
import { Vms } from "./Vms";

const EVENTS_READ = 200;
const EVENTS_SHOWN = 7;
/** The tables of VMs and of hosts show these as states. The history has them all. */
const ROUTINE = new Set(["pending", "unreachable", "reachable"]);

interface Props {
    cell: Cell;
    viewer: Viewer;
    tasks: Loaded<Task[]>;
}

export function Overview(props: Props) {
    const { cell } = props;
    const load = cell.recovers && <Load {...props} />;
    // During an incident, the hosts' states and the events matter more.
    const isCalm = cell.status.incidents.length === 0;
    return (
        <>
            <Attention {...props} />
            <OpenTasks tasks={props.tasks} />
            <Migrations cell={cell} />
            <Alerts alerts={cell.status.alerts} />
            <Risks risks={cell.status.risks} />
            {isCalm && load}
            <div class="columns">
                <div class="stack">
                    <HostSummary {...props} />
                    <Latency cell={cell} />
                </div>
                <LatestEvents cell={cell} />
            </div>
            {!isCalm && load}
        </>
    );
}

export function HostsView({ host, ...props }: Props & { host: string | null }) {
    const { cell } = props;
    return (
        <>
            <Hosts {...props} only={host} />
            {host && (
                <>
                    <Attention {...props} host={host} />
                    <OpenTasks tasks={props.tasks} host={host} />
                    <Migrations cell={cell} host={host} />
                    <Alerts alerts={cell.status.alerts.filter((alert) => alert.host === host)} />
                    <Vms {...props} host={host} />
                    <LatestEvents cell={cell} host={host} />
                </>
            )}
            <Visibility cell={cell} />
        </>
    );
}

function LatestEvents({ cell, host }: { cell: Cell; host?: string }) {
    const { data, error } = useEvents(cell, { host, limit: EVENTS_READ });
    const events = { data: data?.filter((event) => !ROUTINE.has(event.kind)).slice(0, EVENTS_SHOWN), error };
    return (
        <Panel title="Latest events">
            <Timeline cell={cell} events={events} />
            {Boolean(events.data?.length) && <a href={link("history", { host })}>All events</a>}
        </Panel>
    );
}
