import { bytes, duration } from "../format";
import type { Cell } from "../model";
import { HostLink, Panel, Table, VmLink } from "../parts";
import type { MigrationProgress } from "../server";

/** The migrations that are sending memory: all of them, those from and to a host, or that of one VM. */
export function Migrations({ cell, host, vm }: { cell: Cell; host?: string; vm?: string }) {
    const rows = cell.status.migrations.filter(
        (row) => (!host || row.host === host || row.destination === host) && (!vm || row.vm === vm),
    );
    if (!rows.length) return null;
    return (
        <Panel title="Migrations">
            <Table columns={["VM", "Hosts", "Progress", "Rate", "CPU throttle", "Time left"]}>
                {rows.map((row) => (
                    <Migration key={row.vm} row={row} />
                ))}
            </Table>
        </Panel>
    );
}

function Migration({ row }: { row: MigrationProgress }) {
    const percent = Math.floor((100 * Math.max(0, row.totalBytes - row.remainingBytes)) / Math.max(1, row.totalBytes));
    return (
        <tr>
            <th scope="row">
                <VmLink vm={row.vm} name={row.name} />
            </th>
            <td class="name">
                <HostLink host={row.host} /> → <HostLink host={row.destination} />
            </td>
            <td class="name">
                <progress max={100} value={percent} aria-label={`Progress of ${row.name}`} /> {percent} % of{" "}
                {bytes(row.totalBytes)}
            </td>
            <td class="name">{bytes(row.bytesPerSecond)}/s</td>
            <td class="name" data-label="throttle">
                {row.throttlePercent} %
            </td>
            <td class="text" data-label="time left">
                {timeLeft(row)}
            </td>
        </tr>
    );
}

function timeLeft({ timeLeftMs, dirtyBytesPerSecond }: MigrationProgress): string {
    if (timeLeftMs !== undefined) return `about ${duration(Math.max(1, Math.round(timeLeftMs / 1_000)) * 1_000)}`;
    return dirtyBytesPerSecond ? `not converging: the guest changes ${bytes(dirtyBytesPerSecond)}/s` : "unknown";
}
