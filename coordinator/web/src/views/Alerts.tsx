import { count, groupBy } from "../format";
import { Badge, HostLink, Next, Panel, Table, VmNames } from "../parts";
import type { Alert } from "../server";
import { SEVERITY_TONES } from "../states";

const ALIKE_SHOWN = 3;

/** One row for each code: a storage that fails raises the same alert on every host. */
export function Alerts({ alerts }: { alerts: Alert[] }) {
    if (!alerts.length) return null;
    return (
        <Panel title="Alerts">
            <Table columns={["Alert", "What it concerns, and the next step"]} class="alerts">
                {groupBy(alerts, (alert) => alert.code).map((alike) => {
                    const lines = alike.map((alert, i) => <Line key={i} alert={alert} />);
                    const rest = lines.slice(ALIKE_SHOWN);
                    return (
                        <tr key={alike[0].code}>
                            <th scope="row">
                                <Badge tone={SEVERITY_TONES[alike[0].severity]}>{alike[0].code}</Badge>
                            </th>
                            <td class="text">
                                {lines.slice(0, ALIKE_SHOWN)}
                                {rest.length > 0 && (
                                    <details>
                                        <summary>{count(rest.length, "more alert")}</summary>
                                        {rest}
                                    </details>
                                )}
                                {[...new Set(alike.slice(0, ALIKE_SHOWN).map((alert) => alert.nextStep))].map(
                                    (step) => (
                                        <Next key={step} step={step} />
                                    ),
                                )}
                            </td>
                        </tr>
                    );
                })}
            </Table>
        </Panel>
    );
}

function Line({ alert: { host, vms, text } }: { alert: Alert }) {
    return (
        <p>
            <strong>
                <VmNames vms={vms} />
                {vms.length > 0 && host && " on "}
                {host && <HostLink host={host} />}
                {!host && !vms.length && "Cell"}:
            </strong>{" "}
            {text}
        </p>
    );
}
