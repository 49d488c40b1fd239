import { memory } from "../format";
import type { Cell } from "../model";
import { link } from "../route";
import type { HostLoad, LossPlan, VmLoad } from "../server";

/** Neither the blue of running VMs nor the red of those that would stay down. */
const COLOURS = ["#a87cdb", "#1fa38f", "#dd9a26", "#7da82e", "#d878b4", "#a57a52", "#2fb4d1", "#8f8f4d"];
const BUSY_PERCENT = 85;

/** The colour of the VMs that would go to the host. */
export function colourOf(cell: Cell, destination?: string): string {
    return COLOURS[cell.status.hosts.findIndex(({ host }) => host === destination) % COLOURS.length] ?? "var(--bad)";
}

function sizeMiB(vm: VmLoad): number {
    return vm.residentMiB ?? vm.memoryMiB;
}

function sumMiB(vms: VmLoad[]): number {
    return vms.reduce((sum, vm) => sum + sizeMiB(vm), 0);
}

function shade({ cpuPercent = 0 }: VmLoad): string {
    return `color-mix(in srgb, var(--accent) ${40 + 0.3 * Math.min(200, cpuPercent)}%, var(--panel))`;
}

function describe(cell: Cell, vm: VmLoad): string {
    const use = vm.residentMiB === undefined ? "" : `, uses ${memory(vm.residentMiB)} and ${vm.cpuPercent} % of a CPU`;
    return `${cell.names.get(vm.vm) ?? vm.vm}: ${memory(vm.memoryMiB)}${use}`;
}

interface Props {
    cell: Cell;
    load: HostLoad;
    loads: HostLoad[];
    plan?: LossPlan;
    /** The whole tile is a link, so the blocks are none. */
    inTile?: boolean;
}

/** All bars have one scale. The text beside a bar says the same, so screen readers skip the bar. */
export function MemoryBar({ cell, load, loads, plan, inTile }: Props) {
    const usedMiB = load.totalMiB - load.availableMiB;
    const destinations = new Map(plan?.vms.map((vm) => [vm.vm, vm.destination]));
    const goesTo = (vm: VmLoad) => destinations.get(vm.vm) ?? "";
    const vms = [...(load.vms ?? [])].sort((a, b) => goesTo(a).localeCompare(goesTo(b)));
    const arriving = loads.find(({ host }) => host === plan?.lose)?.vms?.filter((vm) => goesTo(vm) === load.host) ?? [];
    const width = (miB: number) => `${(100 * miB) / load.totalMiB}%`;
    const Block = inTile ? "span" : "a";
    const block = (vm: VmLoad, scale: number, kind: string) => (
        <Block
            key={vm.vm}
            class={kind}
            {...(!inTile && { href: link("vms", { vm: vm.vm }), tabIndex: -1 })}
            title={describe(cell, vm) + (goesTo(vm) && `; would go to ${goesTo(vm)}`)}
            style={{
                width: width(sizeMiB(vm) * scale),
                backgroundColor: destinations.has(vm.vm) ? colourOf(cell, goesTo(vm)) : shade(vm),
            }}
            data-name={inTile ? undefined : cell.names.get(vm.vm)}
        />
    );
    // VMs that share pages add up to more than the host uses.
    const scale = Math.min(1, usedMiB / Math.max(1, sumMiB(vms)));
    const largestMiB = Math.max(...loads.map((host) => host.totalMiB));
    return (
        <div class="bar" aria-hidden style={{ width: `${(100 * load.totalMiB) / largestMiB}%` }}>
            <span class={load.vms ? "system" : "filled"} style={{ width: width(Math.max(0, usedMiB - sumMiB(vms))) }} />
            {vms.map((vm) => block(vm, scale, "vm"))}
            {arriving.map((vm) => block(vm, 1, "vm arriving"))}
        </div>
    );
}

export function CpuBar({ load: { cpuPercent = 0 } }: { load: HostLoad }) {
    return (
        <div class="bar cpu" aria-hidden>
            <span class={cpuPercent >= BUSY_PERCENT ? "busy" : "filled"} style={{ width: `${cpuPercent}%` }} />
        </div>
    );
}
