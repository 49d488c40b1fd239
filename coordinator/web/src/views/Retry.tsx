import { useState } from "preact/hooks";
import { change, type Outcome, withQuery } from "../api";
import type { Cell, Viewer } from "../model";
import type { VmCondition } from "../server";
import { Result } from "./Dialog";

/** A forced retry can lose data, so only the command line offers it. */
const ADVISES_RETRY = /qf vm retry (?!\S+ --force)/;

/** Offered wherever the coordinator advises a retry. For other VMs, a retry would change nothing. */
export function Retry({ cell, viewer, vm }: { cell: Cell; viewer: Viewer; vm: VmCondition }) {
    const waits = vm.state === "down" || vm.code === "migration-aborted";
    return viewer.mayOperate && waits && ADVISES_RETRY.test(vm.nextStep) ? (
        <RetryButton key={vm.vm} cell={cell} vm={vm} />
    ) : null;
}

function RetryButton({ cell, vm }: { cell: Cell; vm: VmCondition }) {
    const [outcome, setOutcome] = useState<Outcome>({});
    const retry = () => {
        setOutcome({ busy: true });
        void change(withQuery(`v1/vms/${vm.vm}/retry`, { cell: cell.cell }), {}).then(setOutcome);
    };
    return (
        <div class="tools retry">
            <button aria-label={`Retry ${vm.name}`} disabled={outcome.busy} onClick={retry}>
                Retry
            </button>
            <Result {...outcome} />
        </div>
    );
}
