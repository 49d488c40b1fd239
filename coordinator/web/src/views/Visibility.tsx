import { count } from "../format";
import type { Cell } from "../model";
import { Panel } from "../parts";
import type { Matrix } from "../server";

const LABELLED_MAX = 8;
const MARKS: Record<string, { tone: string; sign: string; meaning: string }> = {
    "+": { tone: "good", sign: "✓", meaning: "seen" },
    "-": { tone: "bad", sign: "✕", meaning: "not seen" },
    "?": { tone: "plain", sign: "?", meaning: "no report" },
};

interface Props {
    matrix: Matrix;
    hosts: string[];
}

export function Visibility({ cell }: { cell: Cell }) {
    const hosts = cell.hosts.map((host) => host.host);
    const Grid = hosts.length > LABELLED_MAX ? Heatmap : Labelled;
    return (
        <Panel title="Who sees whom" note="Each row shows what one host sees. A grey row sends no report.">
            <div class="matrices">
                {cell.visibility.map((matrix) => (
                    <figure key={matrix.name} aria-label={matrix.name}>
                        <figcaption>{matrix.name}</figcaption>
                        <Grid matrix={matrix} hosts={hosts} />
                        <Gaps matrix={matrix} hosts={hosts} />
                    </figure>
                ))}
            </div>
        </Panel>
    );
}

function Labelled({ matrix, hosts }: Props) {
    return (
        <table class={hosts.some((host) => host.length > 3) ? "long-names" : ""}>
            <thead>
                <tr>
                    <td />
                    {hosts.map((host) => (
                        <th key={host} scope="col">
                            <span>{host}</span>
                        </th>
                    ))}
                </tr>
            </thead>
            <tbody>
                {matrix.rows.map((row, i) => (
                    <tr key={hosts[i]}>
                        <th scope="row">{hosts[i]}</th>
                        {[...row].map((mark, j) => (
                            <td key={j} class={MARKS[mark]?.tone} aria-label={MARKS[mark]?.meaning}>
                                {MARKS[mark]?.sign}
                            </td>
                        ))}
                    </tr>
                ))}
            </tbody>
        </table>
    );
}

/** One path a mark keeps 64 by 64 pairs cheap to draw. The list below it gives the names. */
function Heatmap({ matrix, hosts }: Props) {
    const path = (mark: string) =>
        matrix.rows
            .flatMap((row, y) =>
                [...row.matchAll(new RegExp(`[${mark}]+`, "g"))].map(
                    (run) => `M${run.index} ${y + 0.5}h${run[0].length}`,
                ),
            )
            .join("");
    return (
        <svg viewBox={`0 0 ${hosts.length} ${hosts.length}`} aria-hidden="true">
            {Object.entries(MARKS).map(([mark, { tone }]) => (
                <path key={mark} class={tone} d={path(mark)} />
            ))}
        </svg>
    );
}

function Gaps({ matrix, hosts }: Props) {
    const gaps = hosts
        .map((host, column) => ({ host, observers: hosts.filter((_, row) => matrix.rows[row]?.[column] === "-") }))
        .filter(({ observers }) => observers.length > 0)
        .sort((a, b) => b.observers.length - a.observers.length);
    return (
        <ul class="note">
            {gaps.length === 0 && <li>No gap reported</li>}
            {gaps.map(({ host, observers }) => (
                <li key={host} title={observers.join(", ")}>
                    {host} is not seen by{" "}
                    {observers.length > 3 ? count(observers.length, "host") : observers.join(", ")}
                </li>
            ))}
        </ul>
    );
}
