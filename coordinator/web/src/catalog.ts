import { useMemo } from "preact/hooks";
import { type Loaded, useRead, withQuery } from "./api";
import type { Cell } from "./model";
import type { Policy, VmCatalog } from "./server";

const REFRESH_MS = 5_000;

/** By UUID. A VM without a policy is one that recovery does not know. */
export interface Catalog {
    policies: Map<string, Policy>;
    transient: Set<string>;
    definedOn: Record<string, string[]>;
}

/** A new count of edits reads it again at once. Without recovery there is nothing to read. */
export function useCatalog(cell: Cell, edits = 0): Loaded<Catalog> {
    const { data, error } = useRead<VmCatalog>(
        cell.recovers ? withQuery("v1/catalog", { cell: cell.cell }) : "",
        Math.floor(cell.monotonicMs / REFRESH_MS) + edits,
    );
    const catalog = useMemo(
        () =>
            data && {
                policies: new Map(data.policies.flatMap(({ policy, vms }) => vms.map((vm) => [vm, policy]))),
                transient: new Set(data.transientVms),
                definedOn: data.definedOn,
            },
        [data],
    );
    return { data: catalog, error };
}

/** The rules that differ from the defaults, in a few words each. */
export function rules(policy: Policy): string[] {
    const named = (words: string, names: string[]) => names.length > 0 && `${words} ${names.join(", ")}`;
    return [
        !policy.restart && "no restart",
        named("only on", policy.hosts),
        named("prefers", policy.prefer),
        named("together:", policy.together),
        named("apart:", policy.apart),
        named("spread:", policy.spread),
        named("after", policy.after),
        policy.maintenance !== "migrate" && `${policy.maintenance}s in a drain`,
        policy.resetAfter !== "off" && `reset if hung for ${policy.resetAfter}`,
    ].filter((rule) => rule !== false);
}
