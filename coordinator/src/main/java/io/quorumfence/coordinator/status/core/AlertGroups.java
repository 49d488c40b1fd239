package io.quorumfence.coordinator.status.core;

import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.protocol.VmRef;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Shows the many alerts that one cause raises as one. The conditions of the VMs keep their own. */
public final class AlertGroups {
    /** A host shows this many alerts of one code about single VMs. */
    public static final int SINGLES_MAX = 4;

    private static final int REASONS_MAX = 3;

    private AlertGroups() {}

    static List<Alert> of(CellView view, List<Alert> alerts) {
        return ofVms(view.isStorageStalled() ? ofStall(alerts) : alerts);
    }

    /** No host has the storage majority: that is one alert of the cell, with the different reasons of the hosts. */
    private static List<Alert> ofStall(List<Alert> alerts) {
        AlertCode code = AlertCode.STORAGE_MAJORITY_LOST;
        List<Alert> causes =
                alerts.stream().filter(alert -> code.is(alert.code())).toList();
        if (causes.isEmpty()) {
            return alerts;
        }
        Set<String> told = new HashSet<>();
        String reasons = causes.stream()
                .map(Alert::text)
                .filter(text -> told.add(text.substring(text.indexOf(' ') + 1)))
                .limit(REASONS_MAX)
                .collect(Collectors.joining(" "));
        List<VmRef> hanging = vms(alerts.stream()
                .filter(alert -> AlertCode.VM_DISK_HANGS.is(alert.code()))
                .toList());
        String text = Phrases.joined(
                "No host reaches a majority of the quorum storages.",
                reasons,
                hanging.isEmpty() ? "" : "Disks of " + Phrases.count(hanging.size(), "VM") + " hang.");
        List<Alert> shown = new ArrayList<>(alerts);
        shown.removeIf(alert ->
                alert.host() != null && (StorageStall.mayExplain(alert) || AlertCode.JOB_FAILING.is(alert.code())));
        List<String> hosts = causes.stream()
                .flatMap(alert -> alert.raisedBy().stream())
                .distinct()
                .toList();
        shown.add(0, new Alert(code.code(), text, code.remedy(), null, hanging, hosts));
        return shown;
    }

    /** Makes one alert of a host's alerts that have one code and concern many VMs. */
    public static List<Alert> ofVms(List<Alert> alerts) {
        Map<Object, List<Alert>> groups = new LinkedHashMap<>();
        for (Alert alert : alerts) {
            Object key = alert.host() != null && alert.vms().size() == 1 ? List.of(alert.code(), alert.host()) : alert;
            groups.computeIfAbsent(key, any -> new ArrayList<>()).add(alert);
        }
        List<Alert> shown = new ArrayList<>();
        for (List<Alert> group : groups.values()) {
            Alert first = group.get(0);
            List<VmRef> vms = vms(group);
            if (group.size() == 1 || vms.size() <= SINGLES_MAX) {
                shown.addAll(group);
            } else {
                String text = first.text() + " " + Phrases.count(vms.size() - 1, "more VM") + " on " + first.host()
                        + " have the same alert.";
                shown.add(new Alert(first.code(), text, first.nextStep(), first.host(), vms, first.raisedBy()));
            }
        }
        return shown;
    }

    private static List<VmRef> vms(List<Alert> alerts) {
        return alerts.stream().flatMap(alert -> alert.vms().stream()).distinct().toList();
    }
}
