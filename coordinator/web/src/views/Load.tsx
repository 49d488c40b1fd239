import { useState } from "preact/hooks";
import { change, type Loaded, useRead, useUsage, withQuery } from "../api";
import { count, groupBy, memory } from "../format";
import { type Cell, type Viewer, vmsOn } from "../model";
import { migrates, takesVms } from "../offers";
import { HostLink, Listing, Panel, VmNames } from "../parts";
import { link, useRoute } from "../route";
import type { HostCondition, HostLoad, LossPlan, PlannedVm, VmRef } from "../server";
import { DrainBadge, HostBadge } from "../states";
import { Dialog } from "./Dialog";
import { ACCEPTED, useTaskFinder, VmProgress, type VmRow } from "./Following";
import { colourOf, CpuBar, MemoryBar } from "./LoadBars";

/** A larger cell gets small tiles, without single VMs, and a plan only for the selected host. */
const DETAILED_MAX = 8;
const PLAN_REFRESH_MS = 15_000;
const REASONS_SHOWN = 5;

interface Props {
    cell: Cell;
    viewer: Viewer;
}

/** Each host's memory and CPU with its VMs, and where those would go if the selected host failed. */
export function Load({ cell, viewer }: Props) {
    const hosts = cell.status.hosts.filter(({ state }) => state !== "removed" && state !== "expected");
    const detailed = hosts.length <= DETAILED_MAX;
    const selected = useRoute().query.get("lose");
    const lost = hosts.find(({ host, state }) => host === selected && state === "up")?.host;
    const usage = useUsage(cell, detailed ? "*" : lost);
    const plan = usePlan(cell, lost);
    const mayReturn = viewer.mayOperate && migrates(cell);
    const [home, returnTo] = useState<HostLoad>();
    return (
        <Panel
            title="Memory and CPU"
            note={
                detailed
                    ? "Each block is the memory that one VM uses, in a stronger colour the more CPU it uses. Grey is the host's own."
                    : "Memory in use above, CPU load below. Select a host to see where its VMs would go if it failed."
            }
        >
            <Listing of={usage} empty="No agent has reported its memory yet.">
                {(loads) => (
                    <ul class={detailed ? "loads" : "loads compact"}>
                        {hosts.map((host) => {
                            const load = loads.find((one) => one.host === host.host);
                            const Shape = detailed ? Row : Tile;
                            return (
                                <li key={host.host} aria-label={host.host} aria-current={host.host === lost}>
                                    {load ? (
                                        <Shape cell={cell} host={host} load={load} loads={loads} plan={plan.data} />
                                    ) : (
                                        <Silent host={host} />
                                    )}
                                    {load && load.away.length > 0 && mayReturn && takesVms(cell, load.host) && (
                                        <button
                                            aria-label={`Return VMs to ${load.host}`}
                                            onClick={() => returnTo(load)}
                                        >
                                            Return {count(load.away.length, "VM")}
                                        </button>
                                    )}
                                </li>
                            );
                        })}
                    </ul>
                )}
            </Listing>
            {lost && <Destinations cell={cell} lost={lost} plan={plan} />}
            {home && <ReturnDialog cell={cell} viewer={viewer} home={home} onClose={() => returnTo(undefined)} />}
        </Panel>
    );
}

/** A plan costs the coordinator time that a failover needs, so events do not trigger one. */
function usePlan(cell: Cell, lose?: string): Loaded<LossPlan> {
    return useRead(
        lose ? withQuery("v1/plan", { cell: cell.cell, lose }) : "",
        Math.floor(cell.monotonicMs / PLAN_REFRESH_MS),
    );
}

interface ShapeProps {
    cell: Cell;
    host: HostCondition;
    load: HostLoad;
    loads: HostLoad[];
    plan?: LossPlan;
}

function used({ totalMiB, availableMiB }: HostLoad): string {
    return `${memory(totalMiB - availableMiB)} of ${memory(totalMiB)}`;
}

function cpu({ cpus, cpuPercent }: HostLoad): string {
    return cpus === undefined ? "CPU load unknown" : `${cpuPercent} % of ${count(cpus, "CPU")}`;
}

function toggle({ host, plan }: ShapeProps): string {
    return link("overview", { lose: plan?.lose === host.host ? null : host.host });
}

function Row(props: ShapeProps) {
    const { cell, host, load } = props;
    const own = usePlan(cell, host.vms && host.state === "up" && !cell.disabled ? host.host : undefined);
    return (
        <>
            <div class="who">
                <HostLink host={host.host} /> <span class="note">{count(host.vms, "VM")}</span>
                {host.state !== "up" && <HostBadge state={host.state} />}
                <DrainBadge host={host} />
            </div>
            <div>
                <MemoryBar {...props} />
                <p class="note caption">
                    <span>
                        {used(load)} in use, {memory(load.configuredMiB)} configured
                    </span>
                    {own.data && own.data.vms.length > 0 && (
                        <a href={toggle(props)} class={own.data.fits ? "" : "unfit"}>
                            If it fails: {summary(own.data)}
                        </a>
                    )}
                    {own.error && <span>No plan for its failure: {own.error}</span>}
                </p>
            </div>
            <div class="processor">
                <CpuBar load={load} />
                <p class="note">{cpu(load)}</p>
            </div>
        </>
    );
}

function Tile(props: ShapeProps) {
    const { host, load, plan } = props;
    const arriving = plan?.vms.filter((vm) => vm.destination === host.host).length;
    return (
        <a href={toggle(props)} aria-label={`If ${host.host} fails`} title={`${used(load)} in use, ${cpu(load)}`}>
            <p class="caption">
                <strong>{host.host}</strong>
                <span class="note">
                    {count(host.vms, "VM")}
                    {arriving ? <strong> +{arriving}</strong> : ""}
                </span>
            </p>
            <MemoryBar {...props} inTile />
            <CpuBar load={load} />
        </a>
    );
}

function Silent({ host }: { host: HostCondition }) {
    return (
        <>
            <div class="who">
                <HostLink host={host.host} />
            </div>
            <p class="note">
                <HostBadge state={host.state} /> no figures
            </p>
        </>
    );
}

function byDestination(vms: PlannedVm[]) {
    return groupBy(
        vms.filter((vm) => vm.destination),
        (vm) => String(vm.destination),
    ).sort(([a], [b]) => String(a.destination).localeCompare(String(b.destination), "en", { numeric: true }));
}

function blockingStorages(plan?: LossPlan) {
    return plan?.storages?.filter(({ mayGo }) => mayGo === "no") ?? [];
}

function summary(plan: LossPlan): string {
    const parts = byDestination(plan.vms).map((group) => `${group.length} to ${group[0].destination}`);
    const down = plan.vms.filter((vm) => !vm.destination).length;
    if (down) parts.push(`${down} would stay down`);
    if (blockingStorages(plan).length) parts.push("a storage needs it");
    return parts.join(", ");
}

function Destinations({ cell, lost, plan }: { cell: Cell; lost: string; plan: Loaded<LossPlan> }) {
    const down = groupBy(plan.data?.vms.filter((vm) => !vm.destination) ?? [], (vm) => vm.detail);
    return (
        <section class="destinations" aria-label={`If ${lost} fails`}>
            <p class="caption">
                <strong>If {lost} fails</strong> <a href={link("overview")}>Hide</a>
            </p>
            {blockingStorages(plan.data).map(({ storage, text }) => (
                <p key={storage} class="notice bad text">
                    {text}
                </p>
            ))}
            {down.slice(0, REASONS_SHOWN).map((group) => (
                <p key={group[0].vm} class="notice bad text">
                    <VmNames vms={group} /> would stay down: {group[0].detail}
                </p>
            ))}
            {down.length > REASONS_SHOWN && (
                <p class="notice bad">
                    {count(down.slice(REASONS_SHOWN).flat().length, "more VM")} would stay down; see qf plan --lose{" "}
                    {lost}
                </p>
            )}
            <Listing of={{ data: plan.data?.vms, error: plan.error }} empty="It runs no VM.">
                {(vms) => (
                    <ul>
                        {byDestination(vms).map((group) => (
                            <li key={group[0].destination}>
                                <i style={{ background: colourOf(cell, group[0].destination) }} />{" "}
                                <strong>
                                    {group.length} to {group[0].destination}:
                                </strong>{" "}
                                <VmNames vms={group} />
                            </li>
                        ))}
                    </ul>
                )}
            </Listing>
        </section>
    );
}

function ReturnDialog({ cell, home, ...props }: Props & { home: HostLoad; onClose: () => void }) {
    const vms = home.away.map((vm) => ({ vm, name: cell.names.get(vm) ?? vm }));
    return (
        <Dialog
            {...props}
            action="Return VMs"
            subject={home.host}
            send={() => change(cell, `v1/hosts/${home.host}/return`, {})}
            following={<FollowReturns cell={cell} vms={vms} home={home.host} />}
        >
            <p>
                These VMs migrate back, without a restart: <VmNames vms={vms} />
            </p>
        </Dialog>
    );
}

/** The task of a return ends when the VM arrives. */
function FollowReturns({ cell, vms, home }: { cell: Cell; vms: VmRef[]; home: string }) {
    const find = useTaskFinder(cell, 1);
    const arrived = new Set(vmsOn(cell, home).map(({ vm }) => vm));
    const row = (vm: VmRef): VmRow =>
        arrived.has(vm.vm)
            ? { vm, state: "done", text: `It has returned to ${home}.` }
            : { ...(find(`return-${vm.vm}-${home}`) ?? ACCEPTED), vm };
    return <VmProgress rows={vms.map(row)} />;
}
