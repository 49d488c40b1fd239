import type { LatencySample, LiveState, VmCondition } from "./server";

/** The live stream's events, put together. */
export interface Cell extends LiveState {
    vms: VmCondition[];
    /** Those that their owners have shut off. They are not among vms. */
    stopped: VmCondition[];
    names: Map<string, string>;
    latency: LatencySample[];
}

export function vmsOn(cell: Cell, host: string): VmCondition[] {
    return cell.vms.filter((vm) => vm.host === host);
}

const UNWRITABLE = new Set(["vms-frozen", "vm-disk-failed", "vm-disk-full", "vm-disk-hangs"]);

/** The coordinator calls such a VM paused, and gives the cause as its code. */
export function cannotWrite({ state, code }: VmCondition): boolean {
    return state === "paused" && UNWRITABLE.has(code);
}

/** Who looks at the page. */
export interface Viewer {
    mayOperate: boolean;
    anonymous: boolean;
}
