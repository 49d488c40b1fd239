/** A drain before it begins, and while it goes on. */
import type { Loaded } from "../api";
import { count, duration, groupBy } from "../format";
import type { Cell } from "../model";
import { Listing, Next, VmNames } from "../parts";
import type { HostCondition, LossPlan, PlannedVm, VmCondition } from "../server";
import { VmBadge } from "../states";

/** VMs that would block the drain come first, then those that it would shut down. */
const TONES = ["bad", "warn", "plain"];
const MIGRATING_SHOWN = 6;

/** Where the VMs would go, and which of them would block the drain. */
export function DrainPreview({ plan }: { plan: Loaded<LossPlan> }) {
    const blocks = (vm: PlannedVm) => vm.state === "blocked" || vm.state === "held";
    const fate = (vm: PlannedVm) =>
        blocks(vm) ? `would block the drain: ${vm.detail}` : vm.code ? `– ${vm.detail}` : `to ${vm.destination}`;
    const tone = (vm: PlannedVm) => (blocks(vm) ? "bad" : vm.code ? "warn" : "plain");
    const estimate = plan.data?.estimate;
    return (
        <section class="stack text outcome" aria-label="Preview">
            {plan.data?.storages
                ?.filter(({ mayGo }) => mayGo !== "yes")
                .map(({ storage, text }) => (
                    <p key={storage} class="notice warn">
                        {text}
                    </p>
                ))}
            <Listing of={{ data: plan.data?.vms, error: plan.error }} empty="It runs no VM.">
                {(vms) =>
                    groupBy(
                        TONES.flatMap((worst) => vms.filter((vm) => tone(vm) === worst)),
                        fate,
                    ).map((group) => (
                        <p key={group[0].vm} class={`notice ${tone(group[0])}`}>
                            <VmNames vms={group} shown={tone(group[0]) === "plain" ? MIGRATING_SHOWN : undefined} />{" "}
                            {fate(group[0])}
                        </p>
                    ))
                }
            </Listing>
            {estimate && (
                <p class="note">
                    With idle guests, the migrations take about{" "}
                    {duration(Math.ceil(estimate.durationMs / 1_000) * 1_000)}.
                </p>
            )}
        </section>
    );
}

/** The VMs that have yet to leave, with the coordinator's reasons. Those with the same reason share a line. */
export function Remaining({ cell, host }: { cell: Cell; host: HostCondition }) {
    const remaining = new Set(host.remaining.map(({ vm }) => vm));
    const groups = groupBy(
        cell.vms.filter(({ vm }) => remaining.has(vm)),
        (vm: VmCondition) => [vm.state, vm.destination, vm.reason].join("\n"),
    );
    if (!groups.length) return null;
    return (
        <ul class="progress" tabIndex={0} aria-label={`${count(remaining.size, "VM")} yet to leave ${host.host}`}>
            {groups.map((group) => {
                const { vm, destination, reason, nextStep } = group[0];
                return (
                    <li key={vm}>
                        <VmBadge vm={group[0]} />
                        <div>
                            <VmNames vms={group} />
                            {destination && ` → ${destination}`}
                            {reason && `: ${reason}`}
                            <Next step={nextStep} />
                        </div>
                    </li>
                );
            })}
        </ul>
    );
}
