import { useState } from "preact/hooks";
import { change, useUsage, withQuery } from "../api";
import { memory } from "../format";
import type { Cell, Viewer } from "../model";
import type { HostLoad, PlannedVm, VmCondition } from "../server";
import { Dialog, Signature } from "./Dialog";
import { PolicyDialog } from "./PolicyDialog";

const LABELS = {
    start: "Start",
    return: "Return",
    migrate: "Migrate",
    shutdown: "Shut down",
    stop: "Force stop",
    policy: "Edit policy",
};

type Action = keyof typeof LABELS;

export interface VmDialogProps {
    cell: Cell;
    viewer: Viewer;
    vm: VmCondition;
    onClose: () => void;
}

function offered({ state, code }: VmCondition, isAway: boolean): Action[] {
    switch (state) {
        case "running":
            return [...(isAway ? ["return" as const] : []), "migrate", "shutdown", "stop", "policy"];
        case "paused":
            return ["migrate", "stop", "policy"];
        case "stopped":
            return code === "starting" ? ["policy"] : ["start", "migrate", "policy"];
        case "down":
            return ["start", "policy"];
        default:
            return ["policy"];
    }
}

/** The dialog is separate from the buttons, because it must stay open when the VM's row moves or goes. */
export function useVmActions(cell: Cell, viewer: Viewer) {
    const [chosen, choose] = useState<{ vm: VmCondition; action: Action; homes: HostLoad[] }>();
    const hosts = useUsage(cell).data ?? [];
    const buttons = (vm: VmCondition) => {
        if (!viewer.mayOperate || !cell.recovers) return null;
        const homes = hosts.filter(
            ({ host, away }) => host !== vm.host && away.includes(vm.vm) && takesVms(cell, host),
        );
        return (
            <div class="actions">
                {offered(vm, homes.length > 0).map((action) => (
                    <button
                        key={action}
                        aria-label={`${LABELS[action]} ${vm.name}`}
                        onClick={() => choose({ vm, action, homes })}
                    >
                        {LABELS[action]}
                    </button>
                ))}
            </div>
        );
    };
    if (!chosen) return { buttons };
    const { vm, action, homes } = chosen;
    const props = { cell, viewer, vm, onClose: () => choose(undefined) };
    if (action === "policy") return { buttons, dialog: <PolicyDialog {...props} /> };
    if (action === "shutdown" || action === "stop")
        return { buttons, dialog: <StopDialog {...props} action={action} /> };
    return { buttons, dialog: <PlaceDialog {...props} action={action} hosts={action === "return" ? homes : hosts} /> };
}

export function takesVms(cell: Cell, name: string): boolean {
    return cell.status.hosts.some(({ host, state, drained }) => host === name && state === "up" && !drained);
}

function post({ cell, vm }: VmDialogProps, route: string, fields: Record<string, string>) {
    const given = Object.fromEntries(Object.entries(fields).filter(([, value]) => value.trim()));
    return change(withQuery(`v1/vms/${vm.vm}/${route}`, { cell: cell.cell }), given, describeAnswer);
}

function describeAnswer({ state, host, destination, detail }: PlannedVm): string {
    if (state === "running") return `It runs on ${host}.`;
    if (state === "stopped") return `It is stopped, on ${host}.`;
    if (state === "stopping") return `${host} has the order. The VM has not stopped yet.`;
    if (state === "migrating") return `It will migrate to ${destination}.`;
    return detail ? `Still under way: ${detail}` : "Still under way.";
}

function StopDialog({ action, ...props }: VmDialogProps & { action: "shutdown" | "stop" }) {
    return (
        <Dialog
            {...props}
            action={LABELS[action]}
            subject={props.vm.name}
            dangerous
            send={(fields) => post(props, action, fields)}
        >
            {action === "stop" ? (
                <p class="notice bad">This cuts the guest's power at once. Data that it has not written is lost.</p>
            ) : (
                <p>The guest is asked to shut down.</p>
            )}
            <p>The VM then stays off until somebody starts it.</p>
            <Signature viewer={props.viewer} />
        </Dialog>
    );
}

function PlaceDialog({ action, hosts, ...props }: VmDialogProps & { action: Action; hosts: HostLoad[] }) {
    const { cell, vm, viewer } = props;
    const starts = action === "start";
    const differs = vm.code === "definitions-differ";
    // A list that changed under the operator could drop the chosen host, and the VM would go to another.
    const [names] = useState(() =>
        (action === "return" ? hosts : cell.status.hosts)
            .map(({ host }) => host)
            .filter((host) => takesVms(cell, host) && (starts || differs || host !== vm.host)),
    );
    return (
        <Dialog
            {...props}
            action={LABELS[action]}
            subject={vm.name}
            send={(fields) => post(props, starts ? "start" : "migrate", fields)}
        >
            {!starts && (
                <p>
                    {vm.state === "stopped"
                        ? `Its definition moves from ${vm.host}. The VM stays off.`
                        : `It leaves ${vm.host} by live migration, without a restart.`}
                </p>
            )}
            {differs && <DefinitionChoice {...props} />}
            <label>
                Host
                <select name="host" required={action === "return"}>
                    {action !== "return" && <option value="">The best one</option>}
                    {names.map((name) => (
                        <option key={name} value={name}>
                            {name}
                            {room(hosts.find(({ host }) => host === name))}
                        </option>
                    ))}
                </select>
            </label>
            {starts && <Signature viewer={viewer} />}
        </Dialog>
    );
}

function room(load?: HostLoad): string {
    return load ? ` (${memory(load.availableMiB)} available)` : "";
}

function DefinitionChoice({ cell, vm }: VmDialogProps) {
    return (
        <>
            <p class="notice warn text">{vm.reason}</p>
            <label>
                Use the definition from
                {/* Not a select, because the definition's host may have left the cell. */}
                <input name="from" list="cell-hosts" required autocomplete="off" />
            </label>
            <datalist id="cell-hosts">
                {cell.status.hosts.map(({ host }) => (
                    <option key={host} value={host} />
                ))}
            </datalist>
        </>
    );
}
