import { useState } from "preact/hooks";
import { change } from "../api";
import type { Cell, Viewer } from "../model";
import type { VmCondition } from "../server";
import { Notice, type Progress, SENDING } from "./Dialog";
import { ACCEPTED } from "./Following";

/** A forced retry can lose data, so only the command line offers it. */
const ADVISES_RETRY = /qf vm retry (?!\S+ --force)/;

/** Offered wherever the coordinator advises a retry. For other VMs, a retry would change nothing. */
export function Retry({ cell, viewer, vm }: { cell: Cell; viewer: Viewer; vm: VmCondition }) {
    const waits = vm.state === "down" || vm.code === "migration-aborted";
    return viewer.mayOperate && !cell.disabled && waits && ADVISES_RETRY.test(vm.nextStep) ? (
        <RetryButton key={vm.vm} cell={cell} vm={vm} />
    ) : null;
}

/** The VM's condition, beside which it stands, tells the outcome. */
function RetryButton({ cell, vm }: { cell: Cell; vm: VmCondition }) {
    const [progress, setProgress] = useState<Progress>();
    const retry = async () => {
        setProgress(SENDING);
        const { error } = await change(cell, `v1/vms/${vm.vm}/retry`, {});
        setProgress(error ? { state: "failed", text: error } : ACCEPTED);
    };
    return (
        <div class="tools retry">
            <button aria-label={`Retry ${vm.name}`} disabled={progress === SENDING} onClick={() => void retry()}>
                Retry
            </button>
            <div role="alert" class="text">
                {progress && <Notice {...progress} />}
            </div>
        </div>
    );
}
