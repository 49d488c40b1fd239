import { createParser } from "eventsource-parser";
import { useEffect, useState } from "preact/hooks";
import { ApiError, describe, read, request, withQuery } from "./api";
import type { Cell } from "./model";
import type { Caller, LatencySample, LiveState, LiveVm } from "./server";

/** The coordinator sends its state every second. */
const SILENCE_MS = 3_000;
const CONNECT_MS = 15_000;
const RETRY_MS = 1_000;
const SAMPLES_KEPT = 900;

export interface Live {
    status: "connecting" | "live" | "lost" | "signed-out";
    error?: string;
    caller?: Caller;
    cell?: Cell;
    updatedMs?: number;
}

/** Puts the stream's events together. The state event ends each update. */
function assemble(onCell: (cell: Cell) => void) {
    const names = new Map<string, string>();
    const known: Pick<Cell, "vms" | "stopped"> = { vms: [], stopped: [] };
    let latency: LatencySample[] = [];
    return createParser({
        onEvent({ event, data }) {
            if (event === "vms" || event === "stopped") {
                const lists = JSON.parse(data) as Record<string, LiveVm[]>;
                const changed = Object.values(lists).flatMap((list) => list.map((row) => row.condition));
                changed.forEach((vm) => names.set(vm.vm, vm.name));
                known[event] = known[event].filter((vm) => !Object.hasOwn(lists, vm.host)).concat(changed);
            } else if (event === "latency") {
                latency = latency.concat(JSON.parse(data) as LatencySample[]).slice(-SAMPLES_KEPT);
            } else if (event === "state") {
                onCell({ ...(JSON.parse(data) as LiveState), ...known, names, latency });
            }
        },
    });
}

/** Follows one connection until it ends, falls silent or lags. EventSource cannot send a token, hence fetch. */
async function follow(name: string | null, connection: AbortController, onCell: (cell: Cell) => void): Promise<void> {
    let watchdog = setTimeout(() => connection.abort(), CONNECT_MS);
    let leastDelay = Infinity;
    const parser = assemble((cell) => {
        const delay = Date.now() - cell.monotonicMs;
        leastDelay = Math.min(leastDelay, delay);
        if (delay - leastDelay > SILENCE_MS) throw new Error("updates arrive late");
        clearTimeout(watchdog);
        watchdog = setTimeout(() => connection.abort(), SILENCE_MS);
        onCell(cell);
    });
    try {
        const response = await request(withQuery("v1/live", { cell: name, stopped: "true" }), {
            signal: connection.signal,
        });
        await response.body
            ?.pipeThrough(new TextDecoderStream())
            .pipeTo(new WritableStream({ write: (text) => parser.feed(text) }));
    } finally {
        clearTimeout(watchdog);
        connection.abort();
    }
}

/** Keeps a connection to one cell. A new session number connects again, with the current token. */
export function useLive(name: string | null, session: number): Live {
    const [live, setLive] = useState<Live>({ status: "connecting" });
    useEffect(() => {
        let connection = new AbortController();
        let stopped = false;
        async function run() {
            while (!stopped) {
                let failure: unknown;
                connection = new AbortController();
                try {
                    const caller = await read<Caller>("v1/whoami");
                    await follow(name, connection, (cell) =>
                        setLive({ status: "live", caller, cell, updatedMs: Date.now() }),
                    );
                } catch (error) {
                    failure = error;
                }
                if (stopped) return;
                const error = describe(failure);
                if (failure instanceof ApiError && failure.status === 401)
                    return setLive({ status: "signed-out", error });
                setLive((last) => ({ ...last, status: "lost", error }));
                await new Promise((resume) => setTimeout(resume, RETRY_MS));
            }
        }
        setLive({ status: "connecting" });
        void run();
        return () => {
            stopped = true;
            connection.abort();
        };
    }, [name, session]);
    return live;
}
