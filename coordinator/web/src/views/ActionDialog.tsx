import { useState } from "preact/hooks";
import { change, withQuery } from "../api";
import type { Cell, Viewer } from "../model";
import { VmNames } from "../parts";
import { Dialog, Signature } from "./Dialog";
import type { Host } from "./Hosts";

export const ACTIONS = {
    drain: {
        label: "Drain",
        effect: "Its VMs migrate to other hosts, or restart or stop if their policy says so. It gets no new ones until you resume it.",
    },
    resume: { label: "Resume", effect: "VMs may be placed on this host again." },
    release: { label: "Release", effect: "This host was fenced. After the release it may start VMs again." },
    "confirm-dead": {
        label: "Confirm dead",
        effect: "First check that its power is off. If it still runs, its VMs will run twice and corrupt their disks.",
    },
};

export type Action = keyof typeof ACTIONS;

interface Props {
    cell: Cell;
    host: Host;
    action: Action;
    viewer: Viewer;
    onClose: () => void;
}

function send({ cell, host, action }: Props, fields: Record<string, string>) {
    const target = action === "confirm-dead" && {
        counter: host.incarnation?.counter,
        bootId: host.incarnation?.bootId,
    };
    const body = { ...fields, ...target };
    return change(withQuery(`v1/hosts/${host.host}/${action}`, { cell: cell.cell }), body);
}

export function ActionDialog(props: Props) {
    const { cell, host, action, viewer, onClose } = props;
    const [typed, setTyped] = useState("");
    const { label, effect } = ACTIONS[action];
    const dangerous = action === "confirm-dead";
    return (
        <Dialog
            action={label}
            subject={host.host}
            viewer={viewer}
            dangerous={dangerous}
            incomplete={dangerous && typed.trim() !== host.host}
            send={(fields) => send(props, fields)}
            onClose={onClose}
        >
            <p class={dangerous ? "notice bad" : ""}>{effect}</p>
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
    const vms = cell.vms.filter((vm) => vm.host === host);
    return vms.length ? (
        <p>
            These VMs may then start elsewhere: <VmNames vms={vms} />
        </p>
    ) : null;
}
