import type { LatencySample, LiveState, VmCondition } from "./server";

/** The live stream's events, put together. */
export interface Cell extends LiveState {
    vms: VmCondition[];
    /** Those that their owners have shut off. They are not among vms. */
    stopped: VmCondition[];
    names: Map<string, string>;
    latency: LatencySample[];
}

/** Who looks at the page. */
export interface Viewer {
    mayOperate: boolean;
    anonymous: boolean;
}
