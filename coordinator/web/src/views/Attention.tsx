import { count, groupBy } from "../format";
import type { Cell, Viewer } from "../model";
import { Next, Panel, Table, VmNames } from "../parts";
import { link } from "../route";
import { byUrgency, VmBadge } from "../states";
import { Retry } from "./Retry";

const ROWS_SHOWN = 10;
const AWAY = new Set(["down", "restarting", "waiting"]);

/** The VMs that do not run or have a problem. Those with the same reason share a row. */
export function Attention({ cell, viewer, host }: { cell: Cell; viewer: Viewer; host?: string }) {
    const noted = new Set(cell.status.vms.map((vm) => vm.vm));
    const vms = cell.vms
        .filter((vm) => (!host || vm.host === host) && (AWAY.has(vm.state) || noted.has(vm.vm)))
        .sort(byUrgency);
    const groups = groupBy(vms, (vm) => [vm.state, vm.host, vm.reason, vm.nextStep].join("\n"));
    const hidden = groups.slice(ROWS_SHOWN).flat().length;
    if (!vms.length) return null;
    return (
        <Panel title="Affected VMs">
            <Table columns={["State", "VM", "Last host", "Reason and next step"]} class="affected">
                {groups.slice(0, ROWS_SHOWN).map((group) => (
                    <tr key={group[0].vm}>
                        <td>
                            <VmBadge vm={group[0]} />
                        </td>
                        <th scope="row">
                            <VmNames vms={group} />
                        </th>
                        <td class="name" data-label="last on">
                            {group[0].host}
                        </td>
                        <td class="text">
                            {group[0].reason && <p>{group[0].reason}</p>}
                            <Next step={group[0].nextStep} />
                            {group.map((vm) => (
                                <Retry key={vm.vm} cell={cell} viewer={viewer} vm={vm} />
                            ))}
                        </td>
                    </tr>
                ))}
            </Table>
            {hidden > 0 && <a href={link("vms", { host })}>{count(hidden, "more VM")}</a>}
        </Panel>
    );
}
