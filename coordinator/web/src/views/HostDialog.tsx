import { useState } from "preact/hooks";
import { change, useRead, withQuery } from "../api";
import { type Cell, type Viewer, vmsOn } from "../model";
import type { Host, HostAction } from "../offers";
import { Next, VmNames } from "../parts";
import type { LossPlan } from "../server";
import { Dialog, Notice, Signature } from "./Dialog";
import { DrainPreview, Remaining } from "./Drain";
import { ACCEPTED, useTaskFinder } from "./Following";

export const HOST_ACTIONS: Record<HostAction, { label: string; effect: string }> = {
    drain: { label: "Drain", effect: "Its VMs leave, and it gets no new ones until you resume it." },
    resume: { label: "Resume", effect: "VMs may be placed on this host again." },
    release: { label: "Release", effect: "This host was fenced. After the release it may start VMs again." },
    "confirm-dead": {
        label: "Confirm dead",
        effect: "First check that its power is off. If it still runs, its VMs will run twice and corrupt their disks.",
    },
};

interface Props {
    cell: Cell;
    /** As the operator saw it: a confirmation must not carry over to a later incarnation. */
    host: Host;
    action: HostAction;
    viewer: Viewer;
    onClose: () => void;
}

export function HostDialog(props: Props) {
    const { cell, host, action, viewer, onClose } = props;
    const [typed, setTyped] = useState("");
    const plan = useRead<LossPlan>(
        action === "drain" ? withQuery("v1/plan", { cell: cell.cell, drain: host.host }) : "",
        0,
    );
    const { label, effect } = HOST_ACTIONS[action];
    const dangerous = action === "confirm-dead";
    const target = dangerous && { counter: host.incarnation?.counter, bootId: host.incarnation?.bootId };
    return (
        <Dialog
            action={label}
            subject={host.host}
            viewer={viewer}
            dangerous={dangerous}
            incomplete={dangerous && typed.trim() !== host.host}
            send={(fields) => change(cell, `v1/hosts/${host.host}/${action}`, { ...fields, ...target })}
            following={
                action === "drain" || action === "resume" ? <FollowTask {...props} /> : <FollowState {...props} />
            }
            onClose={onClose}
        >
            <p class={dangerous ? "notice bad" : ""}>{effect}</p>
            {action === "drain" && <DrainPreview plan={plan} />}
            {dangerous && <p>A silent host that is on hold, or has the action freeze, may still have its VMs.</p>}
            {dangerous && <AtStake cell={cell} host={host.host} />}
            <Signature viewer={viewer} needsReason />
            {dangerous && (
                <label>
                    Type the host's name{" "}
                    <input name="host" autocomplete="off" onInput={(event) => setTyped(event.currentTarget.value)} />
                </label>
            )}
        </Dialog>
    );
}

function AtStake({ cell, host }: { cell: Cell; host: string }) {
    const vms = vmsOn(cell, host);
    return vms.length ? (
        <p>
            These VMs may then start elsewhere: <VmNames vms={vms} />
        </p>
    ) : null;
}

function present({ cell, host }: Props) {
    return cell.status.hosts.find((one) => one.host === host.host);
}

function FollowTask(props: Props) {
    const { cell, host, action } = props;
    const find = useTaskFinder(cell, 1);
    const now = present(props);
    // If somebody has reversed the order meanwhile, that is its outcome.
    const task = find(`${now?.drained ? "drain" : "resume"}-${host.host}`);
    const [hasBegun, begin] = useState(false);
    if (!hasBegun && now?.drained === (action === "drain")) begin(true);
    return (
        <>
            <Notice {...((hasBegun && task) || ACCEPTED)} />
            {now?.drained && host.vms > 0 && (
                <progress max={host.vms} value={Math.max(0, host.vms - now.remaining.length)} aria-label="Progress" />
            )}
            {now && <Remaining cell={cell} host={now} />}
        </>
    );
}

/** These orders have their outcome in the host's state. */
function FollowState(props: Props) {
    const now = present(props);
    const isDone = props.action === "release" ? now?.state === "up" : now?.state === "fenced";
    return (
        <>
            <Notice state={isDone ? "done" : "open"} text={`${isDone ? "Done." : ACCEPTED.text} ${now?.text ?? ""}`} />
            {isDone && <Next step={now?.nextStep} />}
        </>
    );
}
