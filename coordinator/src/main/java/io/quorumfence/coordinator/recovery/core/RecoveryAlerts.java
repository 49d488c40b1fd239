package io.quorumfence.coordinator.recovery.core;

import io.quorumfence.coordinator.recovery.core.lifecycle.Pass;
import io.quorumfence.coordinator.recovery.core.lifecycle.StartOrder;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus;
import io.quorumfence.coordinator.recovery.core.plan.VmStatus.Phase;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.RecoveryRefusal;
import io.quorumfence.model.message.StartRefusal;
import io.quorumfence.model.recovery.RecoveryCalls.Notice;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Sums up the VMs that need an operator, in one alert for each kind. */
final class RecoveryAlerts {
    private static final int NAMED_MAX = 10;
    private static final long BLOCKED_NS = TimeUnit.SECONDS.toNanos(10);
    /** Longer than an NFSv4 lease. */
    private static final long OVERDUE_NS = TimeUnit.MINUTES.toNanos(3);

    /** The hosts need a moment to look for the parts of a new VM. */
    private static final long RISK_NS = TimeUnit.SECONDS.toNanos(3);

    private final Map<VmId, Long> sinceNs = new HashMap<>();
    private final Map<VmId, Long> riskSinceNs = new HashMap<>();

    List<Notice> of(Pass pass, Set<VmId> outOfOrder) {
        Map<AlertCode, List<String>> names = new EnumMap<>(AlertCode.class);
        Set<VmId> waiting = new HashSet<>();
        Set<VmId> atRisk = new HashSet<>();
        for (VmStatus vm : pass.statuses()) {
            if (RecoveryRefusal.CELL_SHUTDOWN.is(vm.code())
                    || RecoveryRefusal.CELL_OFF.is(vm.code())
                    || RecoveryRefusal.CELL_STARTING.is(vm.code())) {
                continue;
            }
            AlertCode alert = switch (vm.phase()) {
                case HELD -> AlertCode.RECOVERY_HELD;
                case RUNNING -> {
                    if (!vm.code().equals(VmStatus.AT_RISK)) {
                        yield null;
                    }
                    atRisk.add(vm.vm());
                    yield pass.nowNs - riskSinceNs.computeIfAbsent(vm.vm(), id -> pass.nowNs) >= RISK_NS
                            ? AlertCode.RECOVERY_AT_RISK
                            : null;
                }
                case MIGRATING, LEFT_ALONE -> null;
                case BLOCKED, WAITING, STARTING -> {
                    if (StartRefusal.THROTTLED.is(vm.code())
                            || vm.code().equals(StartOrder.CODE)
                            || RecoveryRefusal.GUEST_STOPPING.is(vm.code())) {
                        yield null;
                    }
                    waiting.add(vm.vm());
                    long waitedNs = pass.nowNs - sinceNs.computeIfAbsent(vm.vm(), id -> pass.nowNs);
                    yield waitedNs > (vm.phase() == Phase.BLOCKED ? BLOCKED_NS : OVERDUE_NS)
                            ? AlertCode.RECOVERY_BLOCKED
                            : null;
                }
            };
            if (alert != null) {
                names.computeIfAbsent(alert, code -> new ArrayList<>()).add(vm.name());
            }
        }
        outOfOrder.forEach(vm -> pass.catalog
                .vm(vm)
                .ifPresent(entry -> names.computeIfAbsent(AlertCode.START_ORDER_TIMEOUT, code -> new ArrayList<>())
                        .add(entry.profile().name())));
        sinceNs.keySet().retainAll(waiting);
        riskSinceNs.keySet().retainAll(atRisk);
        return names.entrySet().stream()
                .map(kind -> new Notice(kind.getKey().code(), text(kind.getKey(), kind.getValue())))
                .toList();
    }

    /** Reasons change from pass to pass, and each new text would be delivered as a new alert. */
    private static String text(AlertCode code, List<String> names) {
        String what = switch (code) {
            case RECOVERY_HELD -> "VMs are held and wait for an operator: ";
            case RECOVERY_BLOCKED -> "VMs cannot be restarted or migrated: ";
            case START_ORDER_TIMEOUT -> "VMs start although a VM that they start after is not ready: ";
            default -> "VMs may not come back after the loss of their host: ";
        };
        return what + names.stream().sorted().limit(NAMED_MAX).collect(Collectors.joining(", "))
                + (names.size() > NAMED_MAX ? " and more" : "") + "; qf recovery shows why";
    }
}
