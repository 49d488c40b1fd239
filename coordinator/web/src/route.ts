import { useEffect, useState } from "preact/hooks";
import { type Query, withQuery } from "./api";

/** The view and its selection are in the URL's fragment, so links can be shared and Back works. */
export function useRoute(): { view: string; query: URLSearchParams } {
    const [hash, setHash] = useState(location.hash);
    useEffect(() => {
        const changed = () => setHash(location.hash);
        addEventListener("hashchange", changed);
        // An effect runs after the paint, and a link may have been followed by then.
        changed();
        return () => removeEventListener("hashchange", changed);
    }, []);
    const [view, query] = hash.slice(1).split("?");
    return { view: view || "overview", query: new URLSearchParams(query) };
}

/** Changes a part of the selection without a step in the browser's history. Back from the next view restores it. */
export function refine(changes: Query): void {
    const [view, query] = location.hash.slice(1).split("?");
    const selection = { ...Object.fromEntries(new URLSearchParams(query)), ...changes };
    history.replaceState(null, "", link(view ?? "", selection));
    dispatchEvent(new HashChangeEvent("hashchange"));
}

export function link(view: string, query: Query = {}): string {
    return withQuery(`#${view}`, query).replace(/\?$/, "");
}
