import { count } from "../format";
import { Next, Panel, Table, VmLink } from "../parts";
import type { RiskSummary } from "../server";

const VMS_SHOWN = 10;

export function Risks({ risks }: { risks: RiskSummary }) {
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
                                    <VmLink vm={vm} name={name} />
                                </th>
                                <td>{host}</td>
                                <td class="text">{detail}</td>
                            </tr>
                        ))}
                    </Table>
                    {atRisk > shown.length && <p class="note">Search the VM list for at-risk to see all.</p>}
                    <Next step={risks.nextStep} />
                </Panel>
            )}
            {accepted > 0 && <p class="note">Risk accepted for {count(accepted, "VM")} that would not come back.</p>}
            {byOlderAgents > 0 && (
                <p class="notice warn">
                    Older agents describe {count(byOlderAgents, "VM")}: recovery compares files by name only, and copies
                    no UEFI variables or TPM state.
                </p>
            )}
        </>
    );
}
