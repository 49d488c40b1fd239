import type { ComponentChildren } from "preact";
import type { Loaded } from "./api";
import type { Cell } from "./model";
import { link } from "./route";

export type Tone = "good" | "warn" | "bad" | "plain";

export function Badge({ tone, children }: { tone: Tone; children: ComponentChildren }) {
    return <span class={`badge ${tone}`}>{children}</span>;
}

export function Panel({
    title,
    note,
    children,
}: {
    title: string;
    note?: ComponentChildren;
    children: ComponentChildren;
}) {
    return (
        <section class="panel" aria-label={title}>
            <h2>{title}</h2>
            {note && <p class="note">{note}</p>}
            {children}
        </section>
    );
}

export function Table({ columns, children }: { columns: string[]; children: ComponentChildren }) {
    return (
        <div class="scroll" tabIndex={0}>
            <table>
                <thead>
                    <tr>
                        {columns.map((name) => (
                            <th key={name} scope="col">
                                {name}
                            </th>
                        ))}
                    </tr>
                </thead>
                <tbody>{children}</tbody>
            </table>
        </div>
    );
}

/** Tells an empty list from one that is loading or could not be read. */
export function Listing<T>({
    of,
    empty,
    children,
}: {
    of: Loaded<T[]>;
    empty: string;
    children: (rows: T[]) => ComponentChildren;
}) {
    if (of.error)
        return (
            <p class="notice bad" role="alert">
                Not available: {of.error}
            </p>
        );
    return of.data?.length ? <>{children(of.data)}</> : <p class="note">{of.data ? empty : "Loading…"}</p>;
}

export function VmLink({ cell, vm }: { cell: Cell; vm: string }) {
    return (
        <a href={link("vms", { vm })}>
            <bdi>{cell.names.get(vm) ?? vm}</bdi>
        </a>
    );
}
