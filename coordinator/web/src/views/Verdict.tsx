import { useEffect } from "preact/hooks";
import { count, time } from "../format";
import type { Live } from "../live";
import type { Cell } from "../model";
import type { Tone } from "../parts";

const PROBLEMS_SHOWN = 4;

function judge({ status, cell, error, updatedMs }: Live): [tone: Tone, headline: string, detail: string] {
    if (status === "lost") {
        const age = updatedMs ? ` The data below is from ${time(updatedMs)}.` : "";
        return ["bad", "Connection lost", `The state of the cell is unknown: ${error}.${age} Reconnecting…`];
    }
    if (!cell) return ["plain", "Connecting…", ""];
    if (cell.verdict === "critical" || !cell.hosts.some((host) => host.answers))
        return ["bad", "Not protected", "No failover can be decided now."];
    if (cell.hosts.every((host) => !host.answers || host.action === "shadow")) {
        return ["warn", "Shadow mode: not protected", "The agents report what they would do, and fence nothing."];
    }
    const { survives, survivesAtOnce, limit } = cell.failover;
    if (survives === 0) return ["bad", "Not protected against the next failure", `Cause: ${limit}.`];
    const order = survives > 1 ? ` in turn, or ${survivesAtOnce} at once` : "";
    const detail = `Survives ${count(survives, "more host failure")}${order}.`;
    return cell.verdict === "healthy" ? ["good", "Protected", detail] : ["warn", "Degraded", detail];
}

export function Verdict({ live }: { live: Live }) {
    const [tone, headline, detail] = judge(live);
    const cell = live.status === "live" ? live.cell : undefined;
    useEffect(() => {
        document.title = `${headline} · Quorumfence`;
    }, [headline]);
    return (
        <>
            <section class={`verdict ${tone} ${live.status}`} aria-label="Verdict">
                <div role="status">
                    <h1>{headline}</h1>
                    <p>{detail}</p>
                </div>
                {cell && <Figures cell={cell} />}
                {cell && cell.problems.length > 0 && <Problems problems={cell.problems} />}
            </section>
            {cell?.warnings.map((warning) => (
                <p key={warning} class="notice warn">
                    Access: {warning}.
                </p>
            ))}
        </>
    );
}

function Figures({ cell }: { cell: Cell }) {
    const { expectedMs, survives } = cell.failover;
    const figures = {
        "hosts answer": `${cell.hosts.filter((host) => host.answers).length} / ${cell.hosts.length}`,
        "VMs running": cell.vms.filter((vm) => vm.state === "running").length.toLocaleString("en"),
        "starts waiting": cell.waiting,
        "expected failover": expectedMs && survives > 0 ? `${Math.round(expectedMs / 1_000)} s` : "–",
    };
    return (
        <dl>
            {Object.entries(figures).map(([name, value]) => (
                <div key={name}>
                    <dt>{name}</dt>
                    <dd>{value}</dd>
                </div>
            ))}
        </dl>
    );
}

function Problems({ problems }: { problems: string[] }) {
    const items = problems.map((problem, i) => <li key={i}>{problem}</li>);
    const rest = items.slice(PROBLEMS_SHOWN);
    return (
        <div class="problems">
            <ul>{items.slice(0, PROBLEMS_SHOWN)}</ul>
            {rest.length > 0 && (
                <details>
                    <summary>{count(rest.length, "more problem")}</summary>
                    <ul>{rest}</ul>
                </details>
            )}
        </div>
    );
}
