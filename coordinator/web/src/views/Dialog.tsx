import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Outcome } from "../api";
import type { Viewer } from "../model";

interface Props {
    action: string;
    subject: string;
    viewer: Viewer;
    /** The action stops a VM, or may harm one. */
    dangerous?: boolean;
    incomplete?: boolean;
    send: (fields: Record<string, string>) => Promise<Outcome>;
    onClose: () => void;
    children: ComponentChildren;
}

/** Asks before a change, sends it, and shows the answer. */
export function Dialog({ action, subject, viewer, dangerous, incomplete, send, onClose, children }: Props) {
    const dialog = useRef<HTMLDialogElement>(null);
    const [outcome, setOutcome] = useState<Outcome>({});
    useLayoutEffect(() => dialog.current?.showModal(), []);
    const isSent = Boolean(outcome.busy || outcome.done);
    const submit = (event: Event) => {
        event.preventDefault();
        const fields = Object.fromEntries(new FormData(event.currentTarget as HTMLFormElement));
        setOutcome({ busy: true });
        void send(fields as Record<string, string>).then(setOutcome);
    };
    return (
        <dialog ref={dialog} onClose={onClose} aria-label={`${action} ${subject}`}>
            <form onSubmit={submit}>
                <h2>
                    {action}: <bdi>{subject}</bdi>
                </h2>
                {children}
                <Result {...outcome} />
                <footer>
                    <button type="button" onClick={() => dialog.current?.close()}>
                        {isSent ? "Close" : "Cancel"}
                    </button>
                    <button
                        class={dangerous ? "primary dangerous" : "primary"}
                        disabled={!viewer.mayOperate || isSent || incomplete}
                    >
                        {action}
                    </button>
                </footer>
            </form>
        </dialog>
    );
}

/** Who acts and why, for the audit trail. */
export function Signature({ viewer, needsReason }: { viewer: Viewer; needsReason?: boolean }) {
    return (
        <>
            {viewer.anonymous && (
                <label>
                    Your name <input name="by" required maxLength={32} />
                </label>
            )}
            <label>
                {needsReason ? "Reason" : "Reason (optional)"}{" "}
                <input name="why" required={needsReason} maxLength={120} />
            </label>
        </>
    );
}

export function Result({ busy, done, error }: Outcome) {
    return (
        <div role="alert" class="text">
            {busy && <div class="notice plain">Waiting for the answer…</div>}
            {error && <p class="notice bad">{error}</p>}
            {done && <p class="notice good">{done}</p>}
        </div>
    );
}
