/** The dialogs that start, move and stop one VM or several. */
import { useState } from "preact/hooks";
import { change } from "../api";
import { type Catalog, useCatalog } from "../catalog";
import { count, memory } from "../format";
import type { Cell, Viewer } from "../model";
import { definitionsDiffer, destinations, type VmAction } from "../offers";
import { VmNames } from "../parts";
import type { HostLoad, VmCondition } from "../server";
import { Dialog, Signature } from "./Dialog";
import { FollowVms, useAnswers } from "./Following";

export const VM_ACTIONS: Record<VmAction, string> = {
    start: "Start",
    return: "Return",
    migrate: "Migrate",
    shutdown: "Shut down",
    stop: "Force stop",
    policy: "Edit policy",
};

export interface VmDialogProps {
    cell: Cell;
    viewer: Viewer;
    vms: VmCondition[];
    action: VmAction;
    onClose: () => void;
}

export function subject(vms: VmCondition[]): string {
    return vms.length === 1 && vms[0] ? vms[0].name : count(vms.length, "VM");
}

export function Several({ vms }: { vms: VmCondition[] }) {
    return vms.length > 1 ? (
        <p>
            <VmNames vms={vms} />
        </p>
    ) : null;
}

export function StopDialog({ cell, vms, action, ...props }: VmDialogProps) {
    // Read anew, because the warning must not rest on what the table read earlier.
    const catalog = useCatalog(cell);
    const { answers, sendEach } = useAnswers(vms);
    const transient = vms.filter(({ vm }) => catalog.data?.transient.has(vm));
    const kept = transient.length ? "The others stay" : vms.length > 1 ? "They then stay" : "It then stays";
    return (
        <Dialog
            {...props}
            action={VM_ACTIONS[action]}
            subject={subject(vms)}
            dangerous
            incomplete={!catalog.data}
            send={(fields) => sendEach(({ vm }) => change(cell, `v1/vms/${vm}/${action}`, fields))}
            following={<FollowVms cell={cell} vms={vms} answers={answers} immediate="It was not running." />}
        >
            <Several vms={vms} />
            {action === "stop" ? (
                <p class="notice bad">This cuts the guest's power at once. Data that it has not written is lost.</p>
            ) : (
                <p>The guest is asked to shut down.</p>
            )}
            {catalog.error && <p class="notice bad">Not available: {catalog.error}</p>}
            {transient.length > 0 && <TransientWarning vms={transient} />}
            {catalog.data && transient.length < vms.length && (
                <p>
                    {kept} off until somebody starts {vms.length > 1 ? "them" : "it"}.
                </p>
            )}
            <Signature viewer={props.viewer} />
        </Dialog>
    );
}

function TransientWarning({ vms }: { vms: VmCondition[] }) {
    return (
        <>
            <p class="notice bad text">
                <VmNames vms={vms} /> {vms.length > 1 ? "are" : "is"} transient. A transient VM has no stored
                definition, so it ceases to exist when it stops, and cannot be started again from here. Its disks stay.
            </p>
            <label class="check">
                <input type="checkbox" required />
                Remove {vms.length > 1 ? "these VMs" : "this VM"}
            </label>
        </>
    );
}

interface PlaceProps extends VmDialogProps {
    catalog?: Catalog;
    loads: HostLoad[];
    homes: string[];
}

/** The hosts that suit each of the VMs. */
function choices({ cell, catalog, vms, action, homes }: PlaceProps): string[] {
    if (action === "return" || !catalog) return homes;
    return vms
        .map((vm) => destinations(cell, catalog, vm, action))
        .reduce((common, hosts) => common.filter((host) => hosts.includes(host)));
}

/** The planner keeps the start order among the requests that it has, so those that go first are sent first. */
function inStartOrder({ vms, catalog }: PlaceProps): VmCondition[] {
    const waits = ({ vm }: VmCondition) => Number(Boolean(catalog?.policies.get(vm)?.after.length));
    const priority = ({ vm }: VmCondition) => catalog?.policies.get(vm)?.priority ?? 0;
    return [...vms].sort((a, b) => waits(a) - waits(b) || priority(b) - priority(a));
}

function effect({ vms, action }: PlaceProps): string {
    if (action === "start") return vms.length > 1 ? "They start by their priorities and their start order." : "";
    return [
        vms.some(({ state }) => state !== "stopped") && "A running VM migrates live, without a restart.",
        vms.some(({ state }) => state === "stopped") && "Of a stopped VM only the definition moves, and it stays off.",
    ]
        .filter(Boolean)
        .join(" ");
}

export function PlaceDialog(props: PlaceProps) {
    const { cell, vms, viewer, action, catalog, loads, onClose } = props;
    // A list that changed under the operator could drop the chosen host, and the VM would go to another.
    const [hosts] = useState(() => choices(props));
    const { answers, sendEach } = useAnswers(inStartOrder(props));
    const [route, more] = action === "start" ? ["start", { wait: "0s" }] : ["migrate", {}];
    const differing = vms.find(definitionsDiffer);
    const immediate = action === "start" ? "It was already running." : "It is there already.";
    return (
        <Dialog
            action={VM_ACTIONS[action]}
            subject={subject(vms)}
            viewer={viewer}
            send={(fields) => sendEach(({ vm }) => change(cell, `v1/vms/${vm}/${route}`, { ...fields, ...more }))}
            following={<FollowVms cell={cell} vms={vms} answers={answers} immediate={immediate} />}
            onClose={onClose}
        >
            <Several vms={vms} />
            {effect(props) && <p>{effect(props)}</p>}
            {differing && (
                <DefinitionChoice vm={differing} hosts={catalog?.definedOn[differing.vm] ?? [differing.host]} />
            )}
            <label>
                Host
                <select name="host" required={action === "return"}>
                    {action !== "return" && <option value="">The best one{vms.length > 1 && " for each"}</option>}
                    {hosts.map((name) => (
                        <option key={name} value={name}>
                            {name}
                            {room(loads.find(({ host }) => host === name))}
                        </option>
                    ))}
                </select>
            </label>
            <Signature viewer={viewer} />
        </Dialog>
    );
}

function room(load?: HostLoad): string {
    return load ? ` (${memory(load.availableMiB)} available)` : "";
}

function DefinitionChoice({ vm, hosts }: { vm: VmCondition; hosts: string[] }) {
    return (
        <>
            <p class="notice warn text">{vm.reason}</p>
            <label>
                Use the definition from
                <select name="from" required>
                    <option value="" />
                    {hosts.map((host) => (
                        <option key={host}>{host}</option>
                    ))}
                </select>
            </label>
        </>
    );
}
