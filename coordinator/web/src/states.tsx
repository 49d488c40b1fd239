/** How the coordinator's states look. The page derives no state of its own. */
import { byName } from "./format";
import { cannotWrite } from "./model";
import { Badge, type Tone } from "./parts";
import type { HostCondition, HostState, SelfFencing, Severity, TaskState, VmCondition, VmState } from "./server";

export const HOST_STATES: Record<HostState, [label: string, tone: Tone]> = {
    up: ["up", "good"],
    joining: ["joining", "warn"],
    "awaiting-release": ["awaiting release", "warn"],
    "agent-away": ["no agent", "warn"],
    unreachable: ["unreachable", "warn"],
    "cut-off": ["cut off", "warn"],
    "lease-lost": ["lease lost", "bad"],
    suspected: ["suspected", "bad"],
    fencing: ["being fenced", "bad"],
    fenced: ["fenced", "bad"],
    "shut-down": ["shut down", "warn"],
    expected: ["expected", "plain"],
    leaving: ["leaving", "plain"],
    removed: ["removed", "plain"],
};

export const SELF_FENCING: Record<SelfFencing, string> = {
    ready: "ready",
    idle: "arms with its first VM",
    unavailable: "unavailable",
    unknown: "unknown",
};

export const SEVERITY_TONES: Record<Severity, Tone> = { info: "plain", warning: "warn", critical: "bad" };

export const TASK_STATES: Record<TaskState, [label: string, tone: Tone]> = {
    open: ["under way", "plain"],
    blocked: ["blocked", "warn"],
    done: ["done", "good"],
    failed: ["failed", "bad"],
};

const DRAINS: Record<string, [label: string, tone: Tone] | undefined> = {
    draining: ["draining", "warn"],
    blocked: ["drain blocked", "bad"],
    drained: ["drained", "plain"],
};

/** Most urgent first. */
const VM_TONES: Record<VmState, Tone> = {
    down: "bad",
    unknown: "warn",
    restarting: "warn",
    waiting: "warn",
    paused: "warn",
    migrating: "plain",
    running: "good",
    stopped: "plain",
};
const VM_ORDER = Object.keys(VM_TONES);

export function byUrgency(a: VmCondition, b: VmCondition): number {
    return VM_ORDER.indexOf(a.state) - VM_ORDER.indexOf(b.state) || byName(a.name, b.name);
}

export function HostBadge({ state }: { state: HostState }) {
    const [label, tone] = HOST_STATES[state];
    return <Badge tone={tone}>{label}</Badge>;
}

export function DrainBadge({ host }: { host: HostCondition }) {
    const look = DRAINS[host.drain];
    return look ? <Badge tone={look[1]}>{look[0]}</Badge> : null;
}

export function VmBadge({ vm }: { vm: VmCondition }) {
    const { state } = vm;
    if (cannotWrite(vm)) return <Badge tone="bad">cannot write</Badge>;
    return <Badge tone={VM_TONES[state]}>{state === "unknown" ? "may still run" : state}</Badge>;
}
