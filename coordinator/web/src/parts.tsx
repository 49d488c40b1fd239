import { type ComponentChildren, Fragment } from "preact";
import type { Loaded } from "./api";
import { link } from "./route";
import type { VmRef } from "./server";

const NAMES_SHOWN = 20;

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

export function Table({
    columns,
    children,
    ...table
}: {
    columns: string[];
    children: ComponentChildren;
    class?: string;
}) {
    return (
        <div class="scroll" tabIndex={0}>
            <table {...table}>
                <thead>
                    <tr>
                        {columns.map((name, i) => (
                            <th key={i} scope="col">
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

export function VmLink({ vm, name }: VmRef) {
    return (
        <a class="name" href={link("vms", { vm })} title={name}>
            <bdi>{name}</bdi>
        </a>
    );
}

/** @param more where the names that do not fit are listed */
export function VmNames({ vms, shown = NAMES_SHOWN, more }: { vms: VmRef[]; shown?: number; more?: string }) {
    const rest = `${vms.length - shown} more`;
    return (
        <>
            {vms.slice(0, shown).map(({ vm, name }, i, all) => (
                <Fragment key={vm}>
                    {i > 0 && " "}
                    <span class="name">
                        <VmLink vm={vm} name={name} />
                        {i < all.length - 1 && ","}
                    </span>
                </Fragment>
            ))}
            {vms.length > shown && <> and {more ? <a href={more}>{rest}</a> : rest}</>}
        </>
    );
}

export function HostLink({ host }: { host: string }) {
    return (
        <a class="name" href={link("hosts", { host })}>
            {host}
        </a>
    );
}

export function Next({ step }: { step?: string }) {
    return step ? (
        <p class="text">
            <strong>Next:</strong> {step}
        </p>
    ) : null;
}
