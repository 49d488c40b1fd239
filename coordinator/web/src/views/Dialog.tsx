import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Answer } from "../api";
import type { Viewer } from "../model";
import type { Task } from "../server";
import { TASK_STATES } from "../states";

export type Fields = Record<string, string>;

/** How far a request is. */
export type Progress = Pick<Task, "state" | "text">;

export const SENDING: Progress = { state: "open", text: "Waiting for the answer…" };

interface Props {
    action: string;
    subject: string;
    viewer: Viewer;
    /** The action stops a VM, or may harm one. */
    dangerous?: boolean;
    incomplete?: boolean;
    wide?: boolean;
    /** After an error, the form stays for another try. An error that names a field is the form's to show. */
    send: (fields: Fields) => Promise<Answer>;
    /** Replaces the form once the request is accepted. */
    following: ComponentChildren;
    onClose: () => void;
    children: ComponentChildren;
}

/** Asks before a change, sends it, and follows it to its outcome. */
export function Dialog(props: Props) {
    const { action, subject, viewer, dangerous, incomplete, wide, send, following, onClose, children } = props;
    const dialog = useRef<HTMLDialogElement>(null);
    const [answer, setAnswer] = useState<Answer & { busy?: boolean }>();
    useLayoutEffect(() => dialog.current?.showModal(), []);
    const isAccepted = answer && !answer.busy && !answer.error;
    const submit = (event: Event) => {
        event.preventDefault();
        const fields = [...new FormData(event.currentTarget as HTMLFormElement)] as [string, string][];
        setAnswer({ busy: true });
        void send(Object.fromEntries(fields.filter(([, value]) => value.trim()))).then(setAnswer);
    };
    return (
        <dialog ref={dialog} class={wide ? "wide" : ""} onClose={onClose} aria-label={`${action} ${subject}`}>
            <form onSubmit={submit}>
                <h2>
                    {action}: <bdi>{subject}</bdi>
                </h2>
                {!isAccepted && children}
                <div role="alert" class="stack text outcome">
                    {answer?.busy && <Notice {...SENDING} />}
                    {answer?.error && !answer.field && <Notice state="failed" text={answer.error} />}
                    {isAccepted && following}
                </div>
                <footer>
                    <button type="button" onClick={() => dialog.current?.close()}>
                        {isAccepted || answer?.busy ? "Close" : "Cancel"}
                    </button>
                    {!isAccepted && (
                        <button
                            class={dangerous ? "primary dangerous" : "primary"}
                            disabled={!viewer.mayOperate || answer?.busy || incomplete}
                        >
                            {action}
                        </button>
                    )}
                </footer>
            </form>
        </dialog>
    );
}

export function Notice({ state, text }: Progress) {
    return <p class={`notice ${TASK_STATES[state][1]}`}>{text}</p>;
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
