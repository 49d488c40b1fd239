/** Which actions the page offers: none that the coordinator is sure to refuse. */
import type { Catalog } from "./catalog";
import { cannotWrite, type Cell } from "./model";
import type { HostCondition, LiveHost, VmCondition } from "./server";

export type Host = HostCondition & Partial<LiveHost>;
export type HostAction = "drain" | "resume" | "release" | "confirm-dead";
export type VmAction = "start" | "return" | "migrate" | "shutdown" | "stop" | "policy";

const MAY_BE_DEAD = new Set(["unreachable", "suspected", "fencing"]);

export function takesVms(cell: Cell, name: string): boolean {
    return cell.status.hosts.some(({ host, state, drained }) => host === name && state === "up" && !drained);
}

/** A disabled cell migrates no VM, and one on hold does so only for a drain. */
export function migrates(cell: Cell): boolean {
    return cell.recovers && !cell.disabled && !cell.status.hosts.some((host) => host.suspendedForMs);
}

/** A disabled agent reports shadow mode too, but it obeys an operator. */
export function inShadowMode(cell: Cell): boolean {
    return !cell.disabled && cell.hosts.every((host) => !host.answers || host.action === "shadow");
}

export function hostActions(cell: Cell, host: Host): HostAction[] {
    const offers: Record<HostAction, unknown> = {
        "confirm-dead": !host.answers && host.incarnation && MAY_BE_DEAD.has(host.state) && !inShadowMode(cell),
        release: host.state === "awaiting-release",
        // A host that qf cell reboot has drained may be half upgraded.
        resume: host.drained && !host.drainedForReboot,
        drain: !host.drained && host.answers && cell.recovers && !cell.disabled,
    };
    return offered(offers);
}

/** The hosts to which the action could take the VM. Only the coordinator knows whether one of them has room. */
export function destinations(cell: Cell, catalog: Catalog, vm: VmCondition, action: VmAction): string[] {
    const allowed = catalog.policies.get(vm.vm)?.hosts ?? [];
    const mayStay = action === "start" || definitionsDiffer(vm);
    return cell.status.hosts
        .filter(({ state, drained }) => state === "up" && !drained)
        .map(({ host }) => host)
        .filter((host) => (!allowed.length || allowed.includes(host)) && (mayStay || host !== vm.host));
}

export function definitionsDiffer(vm: VmCondition): boolean {
    return vm.code === "definitions-differ";
}

/** @param homes the hosts to which the VM could return */
export function vmActions(cell: Cell, catalog: Catalog, vm: VmCondition, homes: string[]): VmAction[] {
    if (!catalog.policies.has(vm.vm)) return [];
    const isOff = (vm.state === "stopped" || vm.state === "down") && vm.code !== "starting";
    const isOn =
        !isOff && vm.state !== "unknown" && cell.hosts.some(({ host, answers }) => host === vm.host && answers);
    const isSettled = isOn && ["running", "paused"].includes(vm.state) && vm.code !== "guest-stopping";
    const moves = migrates(cell) && !cannotWrite(vm) && (isSettled || (isOff && vm.state === "stopped"));
    const hasPlace = (action: VmAction) => destinations(cell, catalog, vm, action).length > 0;
    return offered({
        start: isOff && !cell.unprotected.includes(vm.vm) && hasPlace("start"),
        return: moves && isSettled && homes.length > 0,
        migrate: moves && hasPlace("migrate"),
        shutdown: isSettled && vm.state === "running",
        stop: isOn && !["stopped", "waiting", "restarting"].includes(vm.state),
        policy: true,
    });
}

function offered<Action extends string>(offers: Record<Action, unknown>): Action[] {
    return (Object.keys(offers) as Action[]).filter((action) => offers[action]);
}
