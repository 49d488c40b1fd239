import { usePolled } from "../api";
import { duration, time } from "../format";
import type { Cell } from "../model";
import { Listing, Panel, Table, VmLink } from "../parts";
import type { HookPage, ShadowPage } from "../server";

const ROWS_MAX = 200;

function useHostPages<T extends HookPage | ShadowPage>(cell: Cell, path: string) {
    const { data, error } = usePolled<T>(cell, path);
    const hosts: T["cells"][number]["hosts"] | undefined = data?.cells[0]?.hosts;
    const missing = hosts
        ?.filter((host) => !host.answers)
        .map((host) => host.host)
        .join(", ");
    return {
        hosts,
        error,
        gaps: missing && <p class="notice warn">No report from {missing}: the agent is silent or too old.</p>,
    };
}

export function Shadow({ cell }: { cell: Cell }) {
    return (
        <>
            <Withheld cell={cell} />
            <HookRefusals cell={cell} />
        </>
    );
}

function Withheld({ cell }: { cell: Cell }) {
    const { hosts, error, gaps } = useHostPages<ShadowPage>(cell, "v1/shadow");
    const data = hosts
        ?.flatMap(({ host, withheld = [] }) => withheld.map((action) => ({ host, ...action })))
        .sort((a, b) => Date.parse(b.at) - Date.parse(a.at))
        .slice(0, ROWS_MAX);
    return (
        <Panel title="What the agents would have done" note="In shadow mode, in a cooldown, or disarmed or disabled.">
            {gaps}
            <Listing of={{ data, error }} empty="No reporting agent has withheld an action since it started.">
                {(rows) => (
                    <Table columns={["Time", "Host", "Action", "Withheld because"]}>
                        {rows.map((row, i) => (
                            <tr key={i}>
                                <td>{time(row.at)}</td>
                                <td>{row.host}</td>
                                <td class="text">{row.what}</td>
                                <td>{row.why}</td>
                            </tr>
                        ))}
                    </Table>
                )}
            </Listing>
        </Panel>
    );
}

function HookRefusals({ cell }: { cell: Cell }) {
    const { hosts, error, gaps } = useHostPages<HookPage>(cell, "v1/hook");
    const data = hosts
        ?.flatMap(({ host, mode, refusals = [] }) => refusals.map((refusal) => ({ host, mode, ...refusal })))
        .sort((a, b) => a.agoMs - b.agoMs)
        .slice(0, ROWS_MAX);
    return (
        <Panel title="Starts that the hook refused or would have refused">
            {gaps}
            <Listing of={{ data, error }} empty="No reporting agent has objected to a start since it started.">
                {(rows) => (
                    <Table columns={["Age", "Host", "Hook mode now", "VM", "Reason"]}>
                        {rows.map((row, i) => (
                            <tr key={i}>
                                <td>{duration(row.agoMs)}</td>
                                <td>{row.host}</td>
                                <td>{row.mode}</td>
                                <td>
                                    <VmLink vm={row.vm} name={row.vmName ?? cell.names.get(row.vm) ?? row.vm} />
                                </td>
                                <td class="text">{row.why}</td>
                            </tr>
                        ))}
                    </Table>
                )}
            </Listing>
        </Panel>
    );
}
