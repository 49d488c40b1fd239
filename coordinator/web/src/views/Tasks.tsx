import type { Loaded } from "../api";
import { count, time } from "../format";
import type { Cell } from "../model";
import { Badge, HostLink, Listing, Panel, Table, VmLink } from "../parts";
import { link } from "../route";
import type { Task } from "../server";
import { TASK_STATES } from "../states";

const OPEN_SHOWN = 8;

export function hasEnded({ state }: Pick<Task, "state">): boolean {
    return state === "done" || state === "failed";
}

export function TasksView({ cell, tasks }: { cell: Cell; tasks: Loaded<Task[]> }) {
    return (
        <Panel title="Tasks" note="What operators have asked for in the last day, here or with qf.">
            <Listing of={tasks} empty={cell.recovers ? "There is none." : "A cell without recovery has none."}>
                {(rows) => <TaskTable tasks={rows} />}
            </Listing>
        </Panel>
    );
}

/** Those that have not ended: all of them, or those of one host or VM. */
export function OpenTasks({ tasks, host, vm }: { tasks: Loaded<Task[]>; host?: string; vm?: string }) {
    const open = (tasks.data ?? []).filter(
        (task) => !hasEnded(task) && (!host || task.hosts.includes(host)) && (!vm || task.vm?.vm === vm),
    );
    if (!open.length) return null;
    return (
        <Panel title="Open tasks">
            <TaskTable tasks={open.slice(0, OPEN_SHOWN)} />
            {open.length > OPEN_SHOWN && <a href={link("tasks")}>{count(open.length - OPEN_SHOWN, "more task")}</a>}
        </Panel>
    );
}

function TaskTable({ tasks }: { tasks: Task[] }) {
    return (
        <Table columns={["State", "VM or host", "Task", "Progress or outcome", "Asked"]} class="tasks">
            {tasks.map(({ id, state, vm, hosts, title, text, atMs, by, why }) => (
                <tr key={id}>
                    <td>
                        <Badge tone={TASK_STATES[state][1]}>{TASK_STATES[state][0]}</Badge>
                    </td>
                    <th scope="row">{vm ? <VmLink {...vm} /> : <HostLink host={hosts[0] ?? ""} />}</th>
                    <td class="name">{title}</td>
                    <td class="text">{text}</td>
                    <td class="text note">
                        {atMs !== null && time(atMs)}
                        {by && ` by ${by}`}
                        {why && `: ${why}`}
                    </td>
                </tr>
            ))}
        </Table>
    );
}
