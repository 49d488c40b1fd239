export function duration(ms: number): string {
    if (ms < 1_000) return `${Math.round(ms)} ms`;
    if (ms < 120_000) return `${Number((ms / 1_000).toFixed(1))} s`;
    return ms < 7_200_000 ? `${Math.round(ms / 60_000)} min` : `${Math.round(ms / 3_600_000)} h`;
}

export function bytes(n: number): string {
    const mib = n / 2 ** 20;
    return mib < 1_024 ? `${mib.toFixed(1)} MiB` : `${(mib / 1_024).toFixed(1)} GiB`;
}

export function memory(miB: number): string {
    return miB < 1_024 ? `${miB} MiB` : `${Number((miB / 1_024).toFixed(miB < 102_400 ? 1 : 0))} GiB`;
}

/** In the browser's time zone, with the date unless it is today. */
export function time(at: number | string): string {
    const date = new Date(at);
    const clock = date.toLocaleTimeString("en-GB");
    return date.toDateString() === new Date().toDateString() ? clock : `${date.toLocaleDateString("sv")} ${clock}`;
}

export function count(n: number, noun: string): string {
    return `${n.toLocaleString("en")} ${noun}${n === 1 ? "" : "s"}`;
}

const NAMES = new Intl.Collator("en", { numeric: true });

/** Puts web2 before web10. */
export function byName(a: string, b: string): number {
    return NAMES.compare(a, b);
}

/** Groups in the order of their first members. */
export function groupBy<T>(items: T[], key: (item: T) => string): [T, ...T[]][] {
    const groups = new Map<string, [T, ...T[]]>();
    for (const item of items) {
        const group = groups.get(key(item));
        if (group) group.push(item);
        else groups.set(key(item), [item]);
    }
    return [...groups.values()];
}
