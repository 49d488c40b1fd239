import { useState } from "preact/hooks";
import { useUsage } from "../api";
import { useCatalog } from "../catalog";
import type { Cell, Viewer } from "../model";
import { definitionsDiffer, takesVms, type VmAction, vmActions } from "../offers";
import type { VmCondition } from "../server";
import { PolicyDialog } from "./PolicyDialog";
import { PlaceDialog, StopDialog, VM_ACTIONS } from "./VmDialogs";

/** The dialog is separate from the buttons, because it must stay open when a VM's row moves or goes. */
export function useVmActions(cell: Cell, viewer: Viewer) {
    const [chosen, choose] = useState<{ vms: VmCondition[]; action: VmAction }>();
    const [edits, setEdits] = useState(0);
    const catalog = useCatalog(cell, edits);
    const loads = useUsage(cell).data ?? [];
    const homes = (vm: VmCondition) =>
        loads
            .filter(({ host, away }) => host !== vm.host && away.includes(vm.vm) && takesVms(cell, host))
            .map(({ host }) => host);
    const offered = (vm: VmCondition) =>
        viewer.mayOperate && catalog.data ? vmActions(cell, catalog.data, vm, homes(vm)) : [];
    const button = (action: VmAction, vms: VmCondition[], text: string, label?: string) => (
        <button key={action} aria-label={label} onClick={() => choose({ vms, action })}>
            {text}
        </button>
    );
    const buttons = (vm: VmCondition) =>
        offered(vm).length > 0 && (
            <div class="actions">
                {offered(vm).map((action) =>
                    button(action, [vm], VM_ACTIONS[action], `${VM_ACTIONS[action]} ${vm.name}`),
                )}
            </div>
        );
    /** Each button takes those of the VMs for which it can work. One whose definitions differ needs its own dialog. */
    const buttonsForAll = (selected: VmCondition[]) => {
        const offers = selected.map((vm) => ({ vm, actions: offered(vm) }));
        return (["start", "migrate", "shutdown", "stop", "policy"] as const).map((action) => {
            const vms = offers
                .filter(
                    ({ vm, actions }) => actions.includes(action) && (action === "policy" || !definitionsDiffer(vm)),
                )
                .map(({ vm }) => vm);
            return vms.length > 0 && button(action, vms, `${VM_ACTIONS[action]} (${vms.length})`);
        });
    };
    const onClose = () => {
        choose(undefined);
        setEdits(edits + 1);
    };
    const dialog = () => {
        if (!chosen) return null;
        const props = { ...chosen, cell, viewer, onClose };
        if (chosen.action === "policy") return <PolicyDialog {...props} />;
        if (chosen.action === "shutdown" || chosen.action === "stop") return <StopDialog {...props} />;
        return <PlaceDialog {...props} catalog={catalog.data} loads={loads} homes={chosen.vms.flatMap(homes)} />;
    };
    return { catalog, buttons, buttonsForAll, dialog: dialog() };
}
