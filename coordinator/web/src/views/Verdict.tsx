import { useEffect } from "preact/hooks";
import { count, time } from "../format";
import type { Live } from "../live";
import { Next, type Tone } from "../parts";
import type { CellStatus, Failover, Health } from "../server";

const LINES_SHOWN = 4;
const VERDICTS: Record<Health, [word: string, tone: Tone]> = {
    healthy: ["Healthy", "good"],
    degraded: ["Degraded", "warn"],
    critical: ["Critical", "bad"],
};

function useTitle(title: string) {
    useEffect(() => {
        document.title = `${title} · Quorumfence`;
    }, [title]);
}

export function Verdict({ live }: { live: Live }) {
    if (live.status !== "live" || !live.cell) return <NotConnected live={live} />;
    return (
        <>
            <Summary
                status={live.cell.status}
                inShadow={live.cell.hosts.filter((host) => host.action === "shadow").length}
            />
            {live.cell.warnings.map((warning) => (
                <p key={warning} class="notice warn">
                    Access: {warning}.
                </p>
            ))}
        </>
    );
}

function NotConnected({ live: { status, error, updatedMs, cell } }: { live: Live }) {
    const isLost = status === "lost";
    const headline = isLost ? "Connection lost" : "Connecting…";
    useTitle(headline);
    return (
        <section class={isLost ? "verdict bad lost" : "verdict plain"} aria-label="Verdict" role="alert">
            <h1>{headline}</h1>
            {isLost && (
                <p>
                    The state of the cell is unknown: {error}.
                    {updatedMs && ` The data below is from ${time(updatedMs)}.`} Reconnecting…
                </p>
            )}
            {isLost && <OtherCoordinators urls={cell?.otherCoordinators ?? []} />}
        </section>
    );
}

function OtherCoordinators({ urls }: { urls: string[] }) {
    return (
        <p class="tools">
            If this coordinator is on a failed host, open the page of another{urls.length ? ":" : "."}
            {urls.map((url) => (
                <a key={url} href={`${url}/${location.search}${location.hash}`}>
                    {url.replace(/^https?:\/\//, "")}
                </a>
            ))}
        </p>
    );
}

function Summary({ status, inShadow }: { status: CellStatus; inShadow: number }) {
    const [word, tone] = VERDICTS[status.verdict];
    const { down } = status.vmCounts;
    useTitle(down ? `${count(down, "VM")} down` : word);
    const lines = status.summary.map((line, i) => (
        <div key={i}>
            {i ? <h2>{line}</h2> : <h1>{line}</h1>}
            <Next step={status.incidents.find((incident) => incident.headline === line)?.nextStep} />
        </div>
    ));
    const rest = lines.slice(LINES_SHOWN);
    return (
        <section class={`verdict ${down && tone === "warn" ? "bad" : tone}`} aria-label="Verdict">
            <strong role="status">{word}</strong>
            {lines.slice(0, LINES_SHOWN)}
            {rest.length > 0 && (
                <details>
                    <summary>{rest.length} more</summary>
                    {rest}
                </details>
            )}
            {inShadow > 0 && (
                <p>
                    <strong>Shadow mode on {count(inShadow, "host")}:</strong> the agents there only report what they
                    would do. To protect VMs, run qf cell enforce.
                </p>
            )}
            <p class="note">{outlook(status.failover)}</p>
        </section>
    );
}

function outlook({ survives, survivesAtOnce, expectedMs, limit, suspendedForMs, imageLockMs }: Failover): string {
    if (suspendedForMs) {
        const end = time(Date.now() + suspendedForMs);
        return `The hold ends at ${end}. qf cell hold --release ends it sooner on the hosts that answer.`;
    }
    if (survives === 0) return `The cell would not recover from another host failure by itself: ${limit}.`;
    const order = survives > 1 ? ` in turn, or ${survivesAtOnce} at once` : "";
    const locked = imageLockMs
        ? `${Math.round(imageLockMs / 1_000)} s for VMs whose image locks NFS must free, and otherwise `
        : "";
    const takes = expectedMs ? ` A failover takes about ${locked}${Math.round(expectedMs / 1_000)} s.` : "";
    return `The cell survives ${count(survives, "more host failure")}${order}.${takes}`;
}
