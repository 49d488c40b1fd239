import { useEffect, useRef, useState } from "preact/hooks";
import type { Cell } from "./model";
import type { CellEvent, Events, HostLoad, Task, TaskList, UsageReport } from "./server";

const TOKEN = "quorumfence-token";
const READ_LIMIT_MS = 10_000;
const REFRESH_MS = 5_000;
const TASKS_REFRESH_MS = 2_000;
const CHANGES_AT_ONCE = 4;

export type Query = Record<string, string | number | null | undefined>;

export class ApiError extends Error {
    constructor(
        readonly status: number,
        detail: string,
        readonly field?: string,
    ) {
        super(detail);
    }
}

/** The token stays in this tab. Unlike a cookie, the browser never sends it on behalf of another site. */
export function setToken(token: string): void {
    sessionStorage.setItem(TOKEN, token);
}

export function token(): string {
    return sessionStorage.getItem(TOKEN) ?? "";
}

export function withQuery(path: string, query: Query): string {
    const given = Object.entries(query)
        .filter(([, value]) => value)
        .map(([name, value]) => [name, String(value)]);
    return `${path}?${new URLSearchParams(given)}`;
}

export async function request(path: string, init: RequestInit): Promise<Response> {
    const headers = new Headers({ "Content-Type": "application/json" });
    if (token()) headers.set("Authorization", `Bearer ${token()}`);
    const response = await fetch(path, { ...init, headers, cache: "no-store" });
    if (response.ok) return response;
    const problem = (await response.json().catch(() => ({}))) as { detail?: string; field?: string };
    throw new ApiError(response.status, problem.detail ?? `HTTP ${response.status}`, problem.field);
}

export async function read<T>(path: string): Promise<T> {
    return (await (await request(path, { signal: AbortSignal.timeout(READ_LIMIT_MS) })).json()) as T;
}

/** What came back from a request for a change. */
export interface Answer {
    /** The id of the task that carries it out. */
    intent?: string;
    error?: string;
    /** The field of the request that the error concerns. */
    field?: string;
}

export async function change(cell: Cell, path: string, body: object): Promise<Answer> {
    try {
        const response = await request(withQuery(path, { cell: cell.cell }), {
            method: "POST",
            body: JSON.stringify(body),
        });
        // An unread body would keep its connection.
        await response.arrayBuffer();
        return { intent: response.headers.get("Quorumfence-Intent") ?? undefined };
    } catch (error) {
        return error instanceof ApiError
            ? { error: error.message, field: error.field }
            : { error: "No answer. The change may have been made: check the tasks and the history." };
    }
}

/** Sends a few at a time, in order: a browser has six connections to a server, and the page must go on reading. */
export async function changeEach<T>(items: T[], send: (item: T) => Promise<void>): Promise<void> {
    const waiting = items.values();
    const sender = async () => {
        for (const item of waiting) await send(item);
    };
    await Promise.all(Array.from({ length: CHANGES_AT_ONCE }, sender));
}

export function describe(error: unknown): string {
    return error instanceof ApiError ? error.message : "the coordinator does not answer";
}

export interface Loaded<T> {
    data?: T;
    error?: string;
}

/**
 * Reads the path now and whenever the version changes, one request at a time. A failed read is repeated. An empty path
 * reads nothing.
 */
export function useRead<T>(path: string, version: number): Loaded<T> {
    const [result, setResult] = useState<Loaded<T> & { path: string }>({ path });
    const loading = useRef(false);
    const loaded = useRef("");
    const wanted = `${path} ${version}`;
    // Runs after every render, and the live stream causes one each second.
    useEffect(() => {
        if (!path || loading.current || loaded.current === wanted) return;
        loading.current = true;
        loaded.current = wanted;
        const finish = (outcome: Loaded<T>) => {
            loading.current = false;
            setResult({ path, ...outcome });
            if (outcome.error) setTimeout(() => (loaded.current = ""), REFRESH_MS);
        };
        read<T>(path).then(
            (data) => finish({ data }),
            (error) => finish({ error: describe(error) }),
        );
    });
    return result.path === path ? result : {};
}

/** For resources whose changes the live stream does not announce. */
export function usePolled<T>(cell: Cell, path: string, query: Query = {}): Loaded<T> {
    return useRead<T>(withQuery(path, { cell: cell.cell, ...query }), Math.floor(cell.monotonicMs / REFRESH_MS));
}

/** Lists the VMs of the named host, or of all for "*". The last answer stays while another host's is loading. */
export function useUsage(cell: Cell, vms?: string): Loaded<HostLoad[]> {
    const { data, error } = usePolled<UsageReport>(cell, "v1/usage", { vms });
    const last = useRef<HostLoad[] | undefined>(undefined);
    if (data || error) last.current = data?.cells[0]?.hosts;
    return { data: last.current, error };
}

/** All tasks that have not ended, and so many that have. */
export function useTasks(cell: Cell | undefined, limit: number, refreshMs = TASKS_REFRESH_MS): Loaded<Task[]> {
    const { data, error } = useRead<TaskList>(
        cell ? withQuery("v1/tasks", { cell: cell.cell, limit: Math.min(limit, 1_000) }) : "",
        Math.floor((cell?.monotonicMs ?? 0) / refreshMs),
    );
    return { data: data?.tasks, error };
}

export function useEvents(cell: Cell, query: Query): Loaded<CellEvent[]> {
    const { data, error } = useRead<Events>(withQuery("v1/events", { cell: cell.cell, ...query }), cell.revision);
    return { data: data?.events, error };
}
