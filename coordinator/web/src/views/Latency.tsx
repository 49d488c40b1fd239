import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { duration, time } from "../format";
import type { Cell } from "../model";
import { Panel } from "../parts";

const HEIGHT = 170;
/** Readable on the light and on the dark background. */
const COLOURS = ["#3b82f6", "#d97706", "#0d9488", "#a855f7", "#db2777", "#65a30d", "#64748b"];
const AXIS: uPlot.Axis = { stroke: "#7d8794", grid: { stroke: "#7d879430", width: 1 }, ticks: { show: false } };

function options(storages: string[], width: number): uPlot.Options {
    // Without a cursor the legend shows the newest value.
    const legend =
        (format: (value: number) => string): uPlot.Series.Value =>
        (plot, value, series, index) => {
            const shown = index === null ? plot.data[series]?.at(-1) : value;
            return typeof shown === "number" ? format(shown) : "–";
        };
    const line = { value: legend(duration), points: { show: false }, width: 1.5 };
    return {
        width,
        height: HEIGHT,
        ms: 1,
        cursor: { drag: { x: false } },
        scales: { y: { distr: 3, range: (_, __, max) => [1, Math.max(max, 10) * 2] } },
        axes: [
            { ...AXIS, size: 28, space: 130, values: (_, ticks) => ticks.map(time) },
            {
                ...AXIS,
                size: 56,
                splits: (_, __, ___, max) => [1, 10, 100, 1e3, 1e4, 6e4, 6e5].filter((ms) => ms <= max),
                filter: (_, ticks) => ticks,
                values: (_, ticks) => ticks.map(duration),
            },
        ],
        series: [
            { value: legend(time) },
            { ...line, label: "lease deadline", stroke: "#e5484d", dash: [6, 4] },
            ...storages.map((label, i) => ({ ...line, label, stroke: COLOURS[i % COLOURS.length] })),
        ],
    };
}

export function Latency({ cell: { latency, hosts } }: { cell: Cell }) {
    const box = useRef<HTMLDivElement>(null);
    const plot = useRef<uPlot>(null);
    const storages = [...new Set(latency.flatMap((sample) => Object.keys(sample.ms)))].sort();
    useEffect(() => {
        const element = box.current;
        if (!element) return;
        const chart = new uPlot(options(storages, element.clientWidth), undefined, element);
        const sizes = new ResizeObserver(() => chart.setSize({ width: element.clientWidth, height: HEIGHT }));
        sizes.observe(element);
        plot.current = chart;
        return () => {
            sizes.disconnect();
            chart.destroy();
        };
    }, [storages.join()]);
    useEffect(() => {
        const leases = hosts.flatMap((host) => host.leaseMs ?? []);
        const deadline = leases.length ? Math.min(...leases) : null;
        // A logarithmic scale has no zero.
        const values = storages.map((id) =>
            latency.map(({ ms }) => (ms[id] === undefined ? null : Math.max(1, ms[id]))),
        );
        plot.current?.setData([latency.map((sample) => sample.atMs), latency.map(() => deadline), ...values]);
    }, [latency, hosts]);
    return (
        <Panel
            title="Storage latency"
            note="On the slowest host. For a hung or failing storage: the time since it last answered."
        >
            <div ref={box} class="chart" />
        </Panel>
    );
}
