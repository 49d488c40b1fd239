/** What a dialog shows after its request: the coordinator's tasks, until each has its outcome. */
import { useRef, useState } from "preact/hooks";
import { type Answer, changeEach, useTasks } from "../api";
import type { Cell } from "../model";
import { Badge, VmLink } from "../parts";
import type { Task, VmRef } from "../server";
import { TASK_STATES } from "../states";
import { Notice, type Progress, SENDING } from "./Dialog";
import { hasEnded } from "./Tasks";

const REFRESH_MS = 1_000;
/** Room in the list for what others ask meanwhile. */
const OTHER_TASKS = 50;

export const ACCEPTED: Progress = { state: "open", text: "The request is accepted." };

/** Finds tasks by their ids. One that has ended stays known when newer ones push it out of the list. */
export function useTaskFinder(cell: Cell, wanted: number): (id: string) => Progress | undefined {
    const { data, error } = useTasks(cell, wanted + OTHER_TASKS, REFRESH_MS);
    const ended = useRef(new Map<string, Task>()).current;
    const listed = new Map(data?.map((task) => [task.id, task]));
    data?.filter(hasEnded).forEach((task) => ended.set(task.id, task));
    const unknown: Progress | undefined = error
        ? { state: "blocked", text: `Its state is unknown: ${error}.` }
        : undefined;
    return (id) => listed.get(id) ?? ended.get(id) ?? unknown;
}

/**
 * Sends one request for each VM. The refusal of a single VM's request is the dialog's answer, so that its form stays.
 * The requests for several VMs go on if the dialog is closed.
 */
export function useAnswers<Vm extends VmRef>(vms: Vm[]) {
    const [answers, setAnswers] = useState<Record<string, Answer>>({});
    async function sendEach(send: (vm: Vm) => Promise<Answer>): Promise<Answer> {
        let last: Answer = {};
        const sent = changeEach(vms, async (vm) => {
            const answer = (last = await send(vm));
            setAnswers((others) => ({ ...others, [vm.vm]: answer }));
        });
        if (vms.length === 1) await sent;
        return last;
    }
    return { answers, sendEach };
}

interface Props {
    cell: Cell;
    vms: VmRef[];
    answers: Record<string, Answer>;
    /** The outcome of a request that needed no task. */
    immediate: string;
}

export function FollowVms({ cell, vms, answers, immediate }: Props) {
    const find = useTaskFinder(cell, vms.length);
    const progress = ({ vm }: VmRef): Progress => {
        const answer = answers[vm];
        if (!answer) return SENDING;
        if (answer.error) return { state: "failed", text: answer.error };
        return answer.intent ? (find(answer.intent) ?? ACCEPTED) : { state: "done", text: immediate };
    };
    return <VmProgress rows={vms.map((vm) => ({ ...progress(vm), vm }))} />;
}

export interface VmRow extends Progress {
    vm: VmRef;
}

export function VmProgress({ rows }: { rows: VmRow[] }) {
    if (rows.length === 1 && rows[0]) return <Notice {...rows[0]} />;
    const number = (state: Task["state"]) => rows.filter((row) => row.state === state).length;
    const worst = (["open", "blocked", "failed"] as const).find(number) ?? "done";
    const others = (["failed", "blocked"] as const).filter(number).map((state) => `, ${number(state)} ${state}`);
    return (
        <>
            <Notice state={worst} text={`${number("done")} of ${rows.length} done${others.join("")}.`} />
            <progress max={rows.length} value={rows.filter(hasEnded).length} aria-label="Progress" />
            <VmRows rows={rows} />
        </>
    );
}

/** Those that need attention come first. */
function VmRows({ rows }: { rows: VmRow[] }) {
    const order = ["failed", "blocked", "open", "done"];
    return (
        <ul class="progress" tabIndex={0}>
            {[...rows]
                .sort((a, b) => order.indexOf(a.state) - order.indexOf(b.state))
                .map(({ vm, state, text }) => (
                    <li key={vm.vm}>
                        <Badge tone={TASK_STATES[state][1]}>{TASK_STATES[state][0]}</Badge>
                        <div>
                            <VmLink vm={vm.vm} name={vm.name} />: {text}
                        </div>
                    </li>
                ))}
        </ul>
    );
}
