"""The table of targets, from the latest result of each part."""
from cell import Figures

FAILOVERS = ("failover", "leader", "foreign", "deleted")


def table(results: list[Figures], vms: int) -> str:
    latest = {(one["side"], one["part"]): one for one in results if one["vms"] == vms and "error" not in one}

    def figure(part: str, name: str, side: str = "checkout") -> float | None:
        return float(latest[side, part][name]) if (side, part) in latest else None

    def cpu(part: str, side: str, *kinds: str) -> float | None:
        found = latest.get((side, part))
        return sum(found["cpuPercent"].get(kind, 0) for kind in kinds) if found else None

    def beside_baseline(what: str, part: str, name: str, target: float | None) -> str:
        return row(what, figure(part, name), figure(part, name, "baseline"), "baseline", target)

    ours = ("agent", "children", "coordinator", "libvirtd")
    jvms = ("agent", "coordinator")
    plain = figure("failover", "seconds")
    rows = [f"| with {vms} VMs a host | result | compared with | ratio | target |", "|---|--:|---|--:|---|"]
    rows += [row(what, cpu("idle", "checkout", *kinds), cpu("idle", "baseline", *kinds), "baseline", target)
             for what, kinds, target in [("idle CPU, % of a core", ours, None),
                                         *((f"of that, {kind}", (kind,), 0.5 if kind in jvms else None)
                                           for kind in ours),
                                         ("idle CPU with the JIT compilers", (*ours, "jit"), None)]]
    rows += [
        row("idle CPU, % of a core", cpu("idle", "checkout", *ours),
            cpu("pacemaker", "checkout", "pacemaker", "libvirtd"), "Pacemaker", None),
        bounded("idle libvirt calls a second", figure("idle", "callsPerSecond"), 20),
        beside_baseline("agent, resident MiB", "idle", "agentMiB", 0.8),
        beside_baseline("coordinator, resident MiB", "idle", "coordinatorMiB", 0.8),
        beside_baseline("`qf status` over HTTP, ms", "cli", "statusMs", 0.5),
        beside_baseline("`qf status` over HTTPS, ms", "cli", "statusHttpsMs", 0.5),
        beside_baseline("`qf -o json status` over HTTPS, ms", "cli", "statusJsonMs", None),
        beside_baseline("`qf vm start` beyond `virsh start`, ms", "cli", "startMs", 0.5),
        row("from the proof until all run, s", plain, figure("virsh", "seconds"), "`virsh`", 1.5),
        row("the same with the leader killed", figure("leader", "seconds"), plain, "without", None),
        row("the same beside foreign images", figure("foreign", "seconds"), plain, "without", 1.1),
        row("the same with deleted VMs", figure("deleted", "seconds"), plain, "without", 1.1),
        row("the hook, ms", figure("hook", "medianMs"), figure("hook-few", "medianMs"), "few VMs", 1.3)]
    return "\n".join(rows + false_reports([latest[key] for key in latest if key[1] in FAILOVERS]))


def false_reports(failovers: list[Figures]) -> list[str]:
    if not failovers:
        return []
    alerts = sorted({code for one in failovers for code in one["alerts"]})
    counts = {"false crashes": sum(one["crashes"] for one in failovers),
              "most VMs that status showed as down": max(one["mostDown"] for one in failovers),
              "`vm-down` reports": sum(one["downReports"] for one in failovers),
              "refused permits": sum(sum(one["refusals"].values()) for one in failovers),
              "VMs that did not start exactly once": sum(one["notStartedOnce"] for one in failovers),
              "failed starts": sum(one["failedStarts"] for one in failovers),
              " ".join(["false alerts", *(f"`{code}`" for code in alerts)]): len(alerts)}
    return [bounded(f"in those failovers, {what}", count, 0) for what, count in counts.items()]


def shown(value: float | None) -> str:
    return "–" if value is None else f"{round(value, 1):g}"


def verdict(value: float | None, target: float | None) -> str:
    if target is None:
        return ""
    return f"{target:g}, " + ("not measured" if value is None else "met" if value <= target else "missed")


def row(what: str, value: float | None, other: float | None, whose: str, target: float | None) -> str:
    ratio = value / other if value is not None and other else None
    quotient = "–" if ratio is None else f"{ratio:.2f}"
    return f"| {what} | {shown(value)} | {whose}: {shown(other)} | {quotient} | {verdict(ratio, target)} |"


def bounded(what: str, value: float | None, target: float) -> str:
    return f"| {what} | {shown(value)} | | | {verdict(value, target)} |"
