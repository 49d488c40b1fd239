import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { change, withQuery } from "../api";
import type { Cell, Viewer } from "../model";
import { VmNames } from "../parts";
import type { Host } from "./Hosts";

export const ACTIONS = {
    drain: { label: "Drain", effect: "Its VMs migrate to other hosts, and it gets no new ones until you resume it." },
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

export interface Outcome {
    busy?: boolean;
    done?: boolean;
    error?: string;
}

function send({ cell, host, action }: Props, form: HTMLFormElement): Promise<string | undefined> {
    const target = action === "confirm-dead" && {
        counter: host.incarnation?.counter,
        bootId: host.incarnation?.bootId,
    };
    const body = { ...Object.fromEntries(new FormData(form)), ...target };
    return change(withQuery(`v1/hosts/${host.host}/${action}`, { cell: cell.cell }), body);
}

export function ActionDialog(props: Props) {
    const { cell, host, action, viewer, onClose } = props;
    const dialog = useRef<HTMLDialogElement>(null);
    const [typed, setTyped] = useState("");
    const [outcome, setOutcome] = useState<Outcome>({});
    useLayoutEffect(() => dialog.current?.showModal(), []);
    const { label, effect } = ACTIONS[action];
    const dangerous = action === "confirm-dead";
    const ready = viewer.mayOperate && !outcome.busy && !outcome.done && (!dangerous || typed.trim() === host.host);
    const submit = (event: Event) => {
        event.preventDefault();
        setOutcome({ busy: true });
        void send(props, event.currentTarget as HTMLFormElement).then((error) => setOutcome({ done: !error, error }));
    };
    return (
        <dialog ref={dialog} onClose={onClose} aria-label={`${label} ${host.host}`}>
            <form onSubmit={submit}>
                <h2>
                    {label}: {host.host}
                </h2>
                <p class={dangerous ? "notice bad" : ""}>{effect}</p>
                {dangerous && <p>A silent host that is on hold, or has the action freeze, may still have its VMs.</p>}
                {dangerous && <AtStake cell={cell} host={host.host} />}
                {viewer.anonymous && (
                    <label>
                        Your name <input name="by" required maxLength={32} />
                    </label>
                )}
                <label>
                    Reason <input name="why" required maxLength={120} />
                </label>
                {dangerous && (
                    <label>
                        Type the host's name{" "}
                        <input
                            name="host"
                            autocomplete="off"
                            onInput={(event) => setTyped(event.currentTarget.value)}
                        />
                    </label>
                )}
                <Result {...outcome} />
                <footer>
                    <button type="button" onClick={() => dialog.current?.close()}>
                        {outcome.done || outcome.busy ? "Close" : "Cancel"}
                    </button>
                    <button class="primary" disabled={!ready}>
                        {label}
                    </button>
                </footer>
            </form>
        </dialog>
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

export function Result({ done, error }: Outcome) {
    return (
        <div role="alert">
            {error && <p class="notice bad">{error}</p>}
            {done && <p class="notice good">Accepted.</p>}
        </div>
    );
}
