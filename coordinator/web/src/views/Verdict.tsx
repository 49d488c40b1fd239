import { useEffect } from "preact/hooks";
import { count, time } from "../format";
import type { Live } from "../live";
import { Next, type Tone } from "../parts";
import type { CellStatus, Health } from "../server";
import { SEVERITY_TONES } from "../states";

const FINDINGS_SHOWN = 2;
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
            <Summary status={live.cell.status} />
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

/** Every sentence is the coordinator's. */
function Summary({ status }: { status: CellStatus }) {
    const [word, tone] = VERDICTS[status.verdict];
    const { down } = status.vmCounts;
    useTitle(down ? `${count(down, "VM")} down` : word);
    const others = status.findings.slice(1).map((finding, i) => (
        <div key={i} class={`finding ${SEVERITY_TONES[finding.severity]}`}>
            <p class="text">{finding.text}</p>
            {finding.nextStep !== status.nextStep && <Next step={finding.nextStep} />}
        </div>
    ));
    const rest = others.slice(FINDINGS_SHOWN);
    const told = new Set([status.headline, ...status.findings.map(({ text }) => text)]);
    return (
        <section class={`verdict ${tone}`} aria-label="Verdict">
            <strong role="status">{word}</strong>
            <h1>{status.headline}</h1>
            <Next step={status.nextStep} />
            {others.slice(0, FINDINGS_SHOWN)}
            {rest.length > 0 && (
                <details>
                    <summary>{count(rest.length, "more finding")}</summary>
                    {rest}
                </details>
            )}
            <p class="note">{[...status.summary, status.outlook].filter((line) => !told.has(line)).join(" ")}</p>
        </section>
    );
}
