import { useMemo, useState } from "preact/hooks";
import { type Answer, change } from "../api";
import { type Catalog, useCatalog } from "../catalog";
import { byName } from "../format";
import type { Cell } from "../model";
import { Listing } from "../parts";
import type { Policy, VmCondition } from "../server";
import { Dialog } from "./Dialog";
import { FollowVms, useAnswers } from "./Following";
import { Picker } from "./Picker";
import { Several, subject, type VmDialogProps } from "./VmDialogs";

type Name = keyof Policy;
type Value = Policy[Name];

/** How a field is filled in: from names of the cell, from a menu, with a number in a range, or with a time. */
type Box = "hosts" | "groups" | "vms" | { menu: Value[] } | { min: number; max: number } | "time";

const FIELDS: Record<Name, [label: string, box: Box]> = {
    restart: ["Restart after a failure", { menu: [true, false] }],
    priority: ["Priority (higher first)", { min: -1_000, max: 1_000 }],
    hosts: ["Allowed hosts", "hosts"],
    prefer: ["Preferred hosts", "hosts"],
    together: ["Keep-together groups", "groups"],
    apart: ["Keep-apart groups", "groups"],
    spread: ["Spread groups", "groups"],
    maintenance: ["In a drain", { menu: ["migrate", "restart", "stop"] }],
    after: ["Start after these VMs", "vms"],
    afterTimeout: ["Wait for them at most", "time"],
    ready: ["Ready after (time or agent)", "time"],
    resetAfter: ["Reset if hung for (time or off)", "time"],
    maxRestarts: ["Restarts after crashes", { min: 0, max: 1_000 }],
    acceptRisk: ["Accept that it may stay down", { menu: [true, false] }],
};
const NAMES = Object.keys(FIELDS) as Name[];
const DIFFERS = "differs";

function toText(name: Name, value: Value | undefined): string {
    if (value === undefined) return DIFFERS;
    if (typeof value === "boolean") return value ? "yes" : "no";
    return Array.isArray(value) ? value.join(", ") || (name === "hosts" ? "any" : "none") : String(value);
}

function same(a: Value | undefined, b: Value | undefined): boolean {
    return JSON.stringify(a) === JSON.stringify(b);
}

/** The whole policy, for reading. */
export function PolicyList({ policy }: { policy: Policy }) {
    return (
        <dl class="policy">
            {NAMES.map((name) => (
                <div key={name}>
                    <dt class="note">{FIELDS[name][0].replace(/ \(.*/, "")}</dt>
                    <dd class="text">{toText(name, policy[name])}</dd>
                </div>
            ))}
        </dl>
    );
}

/** The fields in which the VMs agree. */
function common(policies: Policy[]): Partial<Policy> {
    const [first] = policies;
    const agreed = NAMES.filter((name) => policies.every((policy) => same(policy[name], first?.[name])));
    return Object.fromEntries(agreed.map((name) => [name, first?.[name]]));
}

function choices(cell: Cell, catalog: Catalog | undefined, vms: VmCondition[]) {
    const sorted = (names: string[]) => [...new Set(names)].sort(byName);
    const edited = new Set(vms.map(({ vm }) => vm));
    const policies = [...new Set(catalog?.policies.values())];
    return {
        hosts: cell.status.hosts.map(({ host }) => host),
        groups: sorted(policies.flatMap(({ together, apart, spread }) => [...together, ...apart, ...spread])),
        vms: sorted([...cell.vms, ...cell.stopped].filter(({ vm }) => !edited.has(vm)).map(({ name }) => name)),
    };
}

export function PolicyDialog({ cell, vms, viewer, onClose }: VmDialogProps) {
    // Read anew, so that the form does not begin with a policy that has just been replaced.
    const { data: catalog, error } = useCatalog(cell);
    const [edits, setEdits] = useState<Partial<Record<Name, Value>>>({});
    const [reset, setReset] = useState(false);
    const [refusal, setRefusal] = useState<Answer>({});
    const { answers, sendEach } = useAnswers(vms);
    const names = useMemo(() => choices(cell, catalog, vms), [catalog]);
    const before = common(vms.flatMap(({ vm }) => catalog?.policies.get(vm) ?? []));
    // A field that is sent overrides the VM's metadata from then on, so only the changed ones are.
    const changed = NAMES.filter((name) => name in edits && !same(edits[name], before[name]));
    const body = reset ? { reset } : Object.fromEntries(changed.map((name) => [name, edits[name]]));
    const edit = (name: Name, value: Value) => {
        setEdits((others) => ({ ...others, [name]: value }));
        if (refusal.field === name) setRefusal({});
    };
    const send = async () => {
        const answer = await sendEach(({ vm }) => change(cell, `v1/vms/${vm}/policy`, body));
        const placed = { ...answer, field: changed.find((name) => name === answer.field) };
        setRefusal(placed);
        return placed;
    };
    return (
        <Dialog
            action="Save policy"
            subject={subject(vms)}
            viewer={viewer}
            wide
            incomplete={!reset && !changed.length}
            send={send}
            following={<FollowVms cell={cell} vms={vms} answers={answers} immediate="Saved." />}
            onClose={onClose}
        >
            <Several vms={vms} />
            <p class="note">A new rule moves no running VM; qf cell balance does.</p>
            <Listing of={{ data: catalog && [catalog], error }} empty="">
                {() => (
                    <fieldset disabled={reset}>
                        {NAMES.map((name) => (
                            <Field
                                key={name}
                                name={name}
                                value={edits[name] ?? before[name]}
                                names={names}
                                error={refusal.field === name ? refusal.error : undefined}
                                onValue={(value) => edit(name, value)}
                            />
                        ))}
                    </fieldset>
                )}
            </Listing>
            <label class="check">
                <input type="checkbox" checked={reset} onChange={() => setReset(!reset)} />
                Go back to the libvirt metadata and the defaults
            </label>
        </Dialog>
    );
}

interface FieldProps {
    name: Name;
    /** Undefined while the VMs differ in it. */
    value: Value | undefined;
    names: ReturnType<typeof choices>;
    error?: string;
    onValue: (value: Value) => void;
}

function Field(props: FieldProps) {
    const { name, error } = props;
    return (
        <div class="field" role="group" aria-labelledby={`label-${name}`}>
            <label id={`label-${name}`} for={`policy-${name}`}>
                {FIELDS[name][0]}
            </label>
            <Control {...props} />
            {error && (
                <p class="notice bad text" role="alert">
                    {error}
                </p>
            )}
        </div>
    );
}

function Control({ name, value, names, onValue }: FieldProps) {
    const box = FIELDS[name][1];
    const id = `policy-${name}`;
    if (box === "hosts" || box === "groups" || box === "vms") {
        const chosen = (value ?? []) as string[];
        const empty = toText(name, value && []);
        const extensible = box === "groups";
        return <Picker {...{ id, chosen, empty, extensible }} choices={names[box]} onChange={onValue} />;
    }
    if (box !== "time" && "menu" in box) {
        const chosen = (text: string) => box.menu.filter((one) => toText(name, one) === text);
        return (
            <select id={id} value={toText(name, value)} onInput={(e) => chosen(e.currentTarget.value).forEach(onValue)}>
                {[...(value === undefined ? [value] : []), ...box.menu].map((one) => (
                    <option key={toText(name, one)}>{toText(name, one)}</option>
                ))}
            </select>
        );
    }
    return <TextBox id={id} value={value} range={box === "time" ? undefined : box} onValue={onValue} />;
}

/** Keeps what is typed, which on the way to a number may be none. */
function TextBox({
    id,
    value,
    range,
    onValue,
}: Pick<FieldProps, "value" | "onValue"> & { id: string; range?: object }) {
    const [first] = useState(value);
    return (
        <input
            id={id}
            {...(range ? { ...range, type: "number" } : { type: "text" })}
            defaultValue={String(first ?? "")}
            placeholder={value === undefined ? DIFFERS : undefined}
            required={value !== undefined}
            autocapitalize="off"
            onInput={({ currentTarget }) => onValue(range ? currentTarget.valueAsNumber : currentTarget.value)}
        />
    );
}
