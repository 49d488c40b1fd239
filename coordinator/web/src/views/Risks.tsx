import { count } from "../format";
import type { CellState } from "../model";
import { Panel, Table } from "../parts";
import { link } from "../route";

const VMS_SHOWN = 10;

export function Risks({ risks }: Pick<CellState, "risks">) {
    const { atRisk, accepted, byOlderAgents, vms } = risks;
    const shown = vms.slice(0, VMS_SHOWN);
    return (
        <>
            {atRisk > 0 && (
                <Panel title={`${count(atRisk, "VM")} at risk`}>
                    <Table columns={["Name", "Host", "Reason"]}>
                        {shown.map(({ vm, name, host, detail }) => (
                            <tr key={vm}>
                                <th scope="row">
                                    <a href={link("vms", { vm })}>{name}</a>
                                </th>
                                <td>{host}</td>
                                <td class="text">{detail}</td>
                            </tr>
                        ))}
                    </Table>
                    <p class="note">
                        {atRisk > shown.length && "Search the VM list for at-risk to see all. "}
                        Remove the cause, or accept the risk with <code>qf vm policy VM --accept-risk</code>.
                    </p>
                </Panel>
            )}
            {accepted > 0 && <p class="note">Risk accepted for {count(accepted, "VM")} that would not come back.</p>}
            {byOlderAgents > 0 && (
                <p class="notice warn">
                    Older agents describe {count(byOlderAgents, "VM")}: recovery compares files by name only, and copies
                    no UEFI variables or TPM state. Upgrade the agents.
                </p>
            )}
        </>
    );
}
