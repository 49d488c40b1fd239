/** The coordinator's answers, as far as the page reads them. */

export interface Caller {
    name: string | null;
    role: "read" | "gate" | "operate";
}

export interface Host {
    host: string;
    state: string;
    answers: boolean;
    down: boolean;
    incarnation: { counter: number; bootId: string | null } | null;
    action: string | null;
    armed: boolean;
    leaseMs: number | null;
    leaseRemainingMs: number | null;
    alerts: string[];
}

/** One row an observer, one character a host: + seen, - silent, ? not reported, = itself. */
export interface Matrix {
    name: string;
    rows: string[];
}

export interface CellState {
    cell: string;
    cells: string[];
    verdict: "healthy" | "degraded" | "critical";
    problems: string[];
    warnings: string[];
    failover: { survives: number; survivesAtOnce: number; expectedMs: number | null; limit: string };
    risks: Risks;
    hosts: Host[];
    visibility: Matrix[];
    unprotected: string[];
    waiting: number;
    revision: number;
    monotonicMs: number;
}

export interface Vm {
    vm: string;
    name: string;
    state: string;
    host: string;
}

/** Running VMs that would not come back. The list holds only the first of those at risk. */
export interface Risks {
    atRisk: number;
    accepted: number;
    byOlderAgents: number;
    vms: (Vm & { detail: string })[];
}

export interface LatencySample {
    atMs: number;
    ms: Record<string, number>;
}

export interface Cell extends CellState {
    vms: Vm[];
    names: Map<string, string>;
    latency: LatencySample[];
}

export interface Evidence {
    who: string;
    host: string;
    saw: string;
    plane?: string;
    ageMs?: number;
}

export interface CellEvent {
    id: string;
    atMs: number;
    kind: string;
    host: string;
    vm: string | null;
    text: string;
    code: string | null;
    destination: string | null;
    wouldChange?: string;
    evidence: Evidence[];
}

export interface Recovery {
    mode: string;
    drained: { host: string }[];
    vms: (Vm & { code: string; detail: string | null })[];
}
