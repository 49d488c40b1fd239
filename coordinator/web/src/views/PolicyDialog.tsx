import { useState } from "preact/hooks";
import { change, useRead, withQuery } from "../api";
import { Listing } from "../parts";
import type { Policy, VmWithPolicy } from "../server";
import { Dialog } from "./Dialog";
import type { VmDialogProps } from "./VmActions";

type Name = keyof Policy;

/** Each field's label, and its choices or the text of its empty box. */
const FIELDS: Record<Name, [label: string, hint?: string | string[]]> = {
    restart: ["Restart after a failure", ["yes", "no"]],
    priority: ["Priority (higher first)"],
    hosts: ["Allowed hosts", "any"],
    prefer: ["Preferred hosts", "none"],
    together: ["Keep-together groups", "none"],
    apart: ["Keep-apart groups", "none"],
    spread: ["Spread groups", "none"],
    maintenance: ["In a drain", ["migrate", "restart", "stop"]],
    after: ["Start after these VMs", "none"],
    afterTimeout: ["Wait for them at most"],
    ready: ["Ready after (time or agent)"],
    resetAfter: ["Reset if hung for (time or off)"],
    maxRestarts: ["Restarts after crashes"],
    acceptRisk: ["Accept that it may stay down", ["yes", "no"]],
};
const NAMES = Object.keys(FIELDS) as Name[];

function toText(value: Policy[Name] | undefined): string {
    if (typeof value === "boolean") return value ? "yes" : "no";
    return Array.isArray(value) ? value.join(", ") : String(value ?? "");
}

/** Only a VM's name may contain a blank. */
function fromText(name: Name, text: string, before: Policy[Name] | undefined): Policy[Name] {
    if (typeof before === "boolean") return text === "yes";
    if (typeof before === "number") return Number(text);
    return Array.isArray(before)
        ? text
              .trim()
              .split(name === "after" ? /\s*,\s*/ : /[,\s]+/)
              .filter(Boolean)
        : text;
}

export function PolicyDialog({ cell, vm, ...props }: VmDialogProps) {
    const path = withQuery(`v1/vms/${vm.vm}/policy`, { cell: cell.cell });
    const { data, error } = useRead<VmWithPolicy>(path, 0);
    const policy = data?.policy;
    const [typed, setTyped] = useState<Partial<Record<Name, string>>>({});
    const [reset, setReset] = useState(false);
    const text = (name: Name) => typed[name] ?? toText(policy?.[name]);
    // A field that is sent overrides the VM's metadata from then on, so only the changed ones are.
    const changed = NAMES.filter((name) => text(name) !== toText(policy?.[name]));
    const body = reset
        ? { reset }
        : Object.fromEntries(changed.map((name) => [name, fromText(name, text(name), policy?.[name])]));
    return (
        <Dialog
            {...props}
            action="Save policy"
            subject={vm.name}
            incomplete={!reset && !changed.length}
            send={() => change(path, body, () => "Saved.")}
        >
            <p class="note">Separate names with commas. A new rule moves no running VM; qf cell balance does.</p>
            <Listing of={{ data: policy && [policy], error }} empty="">
                {() => (
                    <fieldset disabled={reset}>
                        {NAMES.map((name) => (
                            <Field
                                key={name}
                                name={name}
                                text={text(name)}
                                isNumber={typeof policy?.[name] === "number"}
                                onText={(value) => setTyped((others) => ({ ...others, [name]: value }))}
                            />
                        ))}
                    </fieldset>
                )}
            </Listing>
            <label class="check">
                <input type="checkbox" checked={reset} onChange={() => setReset(!reset)} />
                Go back to the VM's libvirt metadata and the defaults
            </label>
        </Dialog>
    );
}

function Field({
    name,
    text,
    isNumber,
    onText,
}: {
    name: Name;
    text: string;
    isNumber: boolean;
    onText: (text: string) => void;
}) {
    const [label, hint] = FIELDS[name];
    return (
        <label>
            {label}
            {Array.isArray(hint) ? (
                <select value={text} onInput={(event) => onText(event.currentTarget.value)}>
                    {hint.map((choice) => (
                        <option key={choice}>{choice}</option>
                    ))}
                </select>
            ) : (
                <input
                    type={isNumber ? "number" : "text"}
                    value={text}
                    placeholder={hint}
                    required={!hint}
                    autocapitalize="off"
                    onInput={(event) => onText(event.currentTarget.value)}
                />
            )}
        </label>
    );
}
