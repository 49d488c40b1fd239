/** The coordinator's answers, as far as the page reads them. PageTypesTest compares them with the server's records. */

export type Health = "healthy" | "degraded" | "critical";

export type Severity = "info" | "warning" | "critical";

export type TaskState = "open" | "blocked" | "done" | "failed";

export type SelfFencing = "ready" | "idle" | "unavailable" | "unknown";

export type VmState = "running" | "paused" | "migrating" | "unknown" | "waiting" | "restarting" | "down" | "stopped";

export type HostState =
    | "up"
    | "joining"
    | "awaiting-release"
    | "agent-away"
    | "unreachable"
    | "cut-off"
    | "lease-lost"
    | "suspected"
    | "fencing"
    | "fenced"
    | "shut-down"
    | "expected"
    | "leaving"
    | "removed";

export interface Caller {
    name: string | null;
    role: string;
}

export interface LiveState {
    cell: string;
    cells: string[];
    status: CellStatus;
    warnings: string[];
    hosts: LiveHost[];
    visibility: Matrix[];
    unprotected: string[];
    recovers: boolean;
    disabled: boolean;
    revision: number;
    monotonicMs: number;
    otherCoordinators: string[];
}

export interface LiveHost {
    host: string;
    answers: boolean;
    incarnation: Incarnation | null;
    action: string | null;
    leaseMs: number | null;
    leaseRemainingMs: number | null;
}

export interface Incarnation {
    counter: number;
    bootId: string | null;
}

export interface LiveVm {
    condition: VmCondition;
}

/** One row an observer, one character a host: + seen, - silent, ? not reported, = itself. */
export interface Matrix {
    name: string;
    rows: string[];
}

export interface LatencySample {
    atMs: number;
    ms: Record<string, number>;
}

export interface CellStatus {
    verdict: Health;
    headline: string;
    nextStep: string;
    findings: Finding[];
    summary: string[];
    outlook: string;
    incidents: Incident[];
    vmCounts: VmCounts;
    vms: VmCondition[];
    hosts: HostCondition[];
    alerts: Alert[];
    risks: RiskSummary;
    migrations: MigrationProgress[];
}

export interface MigrationProgress {
    vm: string;
    name: string;
    host: string;
    destination: string;
    totalBytes: number;
    remainingBytes: number;
    bytesPerSecond: number;
    dirtyBytesPerSecond: number;
    throttlePercent: number;
    timeLeftMs?: number;
}

export interface Finding {
    code: string;
    severity: Severity;
    text: string;
    nextStep: string;
    host: string | null;
}

export interface Incident {
    host: string;
}

export interface VmCounts {
    down: number;
}

export interface HostCondition {
    host: string;
    state: HostState;
    text: string;
    nextStep: string;
    selfFencing: SelfFencing;
    suspendedForMs?: number;
    drained: boolean;
    drainedForReboot: boolean;
    drain: string;
    remaining: VmRef[];
    vms: number;
    alerts: Alert[];
}

export interface VmCondition {
    vm: string;
    name: string;
    state: VmState;
    host: string;
    destination: string | null;
    code: string;
    reason: string;
    nextStep: string;
    alerts: Alert[];
}

export interface VmRef {
    vm: string;
    name: string;
}

export interface Alert {
    code: string;
    severity: Severity;
    text: string;
    nextStep: string;
    host: string | null;
    vms: VmRef[];
}

export interface RiskSummary {
    atRisk: number;
    accepted: number;
    byOlderAgents: number;
    nextStep: string;
    vms: VmAtRisk[];
}

export interface VmAtRisk {
    vm: string;
    name: string;
    host: string;
    detail: string;
}

export interface UsageReport {
    cells: CellUsage[];
}

export interface CellUsage {
    hosts: HostLoad[];
}

export interface HostLoad {
    host: string;
    totalMiB: number;
    availableMiB: number;
    configuredMiB: number;
    cpus?: number;
    cpuPercent?: number;
    away: string[];
    vms?: VmLoad[];
}

export interface VmLoad {
    vm: string;
    memoryMiB: number;
    residentMiB?: number;
    cpuPercent?: number;
}

export interface LossPlan {
    lose: string;
    fits: boolean;
    vms: PlannedVm[];
    estimate?: Estimate;
    storages?: StorageAnswer[];
}

export interface Estimate {
    durationMs: number;
}

export interface StorageAnswer {
    storage: string;
    mayGo: string;
    text: string;
}

export interface PlannedVm {
    vm: string;
    name: string;
    host: string;
    state: string;
    code: string;
    detail: string;
    destination?: string;
}

export interface TaskList {
    tasks: Task[];
}

export interface Task {
    id: string;
    title: string;
    vm: VmRef | null;
    hosts: string[];
    by: string;
    why: string;
    atMs: number | null;
    state: TaskState;
    text: string;
}

export interface VmCatalog {
    policies: SharedPolicy[];
    transientVms: string[];
    definedOn: Record<string, string[]>;
}

export interface SharedPolicy {
    policy: Policy;
    vms: string[];
}

export interface Policy {
    restart: boolean;
    priority: number;
    hosts: string[];
    apart: string[];
    maxRestarts: number;
    acceptRisk: boolean;
    after: string[];
    afterTimeout: string;
    ready: string;
    resetAfter: string;
    together: string[];
    spread: string[];
    prefer: string[];
    maintenance: string;
}

export interface VmStory {
    headline: string;
    condition: VmCondition;
    host: HostCondition | null;
    vmClass: string;
    failedStarts: FailedStart[];
    steps: Step[];
    historyTrouble: string;
}

export interface FailedStart {
    host: string;
    kind: string;
    count: number;
    reason: string;
}

export interface Step {
    atMs: number;
    kind: string;
    failure: boolean;
    text: string;
}

export interface IncidentList {
    incidents: IncidentSummary[];
}

export interface IncidentSummary {
    id: string;
    host: string;
    atMs: number;
    sinceMs: number;
    backMs: number | null;
    untilMs: number | null;
    title: string;
    down: number;
    outcome: string;
    vms: AffectedVm[];
}

export interface AffectedVm {
    vm: string;
    downMs: number | null;
}

export interface Events {
    events: CellEvent[];
}

export interface CellEvent {
    id: string;
    atMs: number;
    kind: string;
    host: string;
    vm: string | null;
    vmName?: string;
    text: string;
    code: string | null;
    destination: string | null;
    wouldChange?: string;
    evidence: Evidence[];
}

export interface Evidence {
    who: string;
    host: string;
    saw: string;
    plane?: string;
    ageMs?: number;
}

export interface Audit {
    calls: Call[];
}

export interface Call {
    seq: number;
    at: string;
    by: string;
    authenticated: boolean;
    call: string;
    status: number;
    why: string;
}

export interface HookPage {
    cells: CellHooks[];
}

export interface CellHooks {
    hosts: HostHook[];
}

export interface HostHook {
    host: string;
    answers: boolean;
    mode?: string;
    refusals?: HookRefusal[];
}

export interface HookRefusal {
    vm: string;
    vmName?: string;
    why: string;
    agoMs: number;
}

export interface ShadowPage {
    cells: CellShadow[];
}

export interface CellShadow {
    hosts: HostShadow[];
}

export interface HostShadow {
    host: string;
    answers: boolean;
    withheld?: Withheld[];
}

export interface Withheld {
    at: string;
    what: string;
    why: string;
}
