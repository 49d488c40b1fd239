package io.quorumfence.coordinator.recovery.core;

import io.quorumfence.coordinator.cell.core.CellAlerts;
import io.quorumfence.coordinator.protocol.Alert;
import io.quorumfence.coordinator.recovery.core.plan.CellFacts;
import io.quorumfence.model.HostId;
import io.quorumfence.model.RecurringJob;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.RecoveryCalls.OverdueJob;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Collects the overdue jobs of the agents and of this coordinator's recovery, and finds the host that causes each. It
 * judges only fit hosts: the state of any other host already says more. The planner's thread owns it.
 */
public final class JobWatch {
    /** The planner waits 10 s for an agent that has restarted. */
    private static final long CATALOG_NS = TimeUnit.SECONDS.toNanos(12);

    private static final int SENTENCES_MAX = 3;

    /** A job of this host, which may need another. */
    private record Trouble(HostId host, OverdueJob job) {
        boolean involves(HostId other) {
            return host.equals(other) || other.equals(job.peer());
        }

        String sentence() {
            return Phrases.ended(host + " " + job.text());
        }
    }

    /** @param related the code of an alert that has the same cause if it stands for the host */
    private record Finding(HostId host, String related, String text) {}

    private static final class Agent {
        final RecurringJob reports;
        List<OverdueJob> overdue = List.of();
        long fitSinceNs = Long.MAX_VALUE;
        boolean isTooOld;

        Agent(HostId host) {
            reports = new RecurringJob("get the recovery report of " + host);
        }
    }

    private final RecurringJob planning = new RecurringJob("plan restarts and migrations");
    private final RecurringJob catalogs = new RecurringJob("get the VM catalog", CATALOG_NS);
    private final Map<HostId, Agent> agents = new TreeMap<>();
    private List<Finding> findings = List.of();
    private boolean lacksCatalog;

    JobWatch() {}

    /** Whoever steps the planner runs each step, with all that belongs to it, through this job. */
    public RecurringJob planning() {
        return planning;
    }

    /** A poll of the host's agent has failed. */
    public void unreported(HostId host, String error, long nowNs) {
        agent(host).reports.failed(error, nowNs);
    }

    void reported(HostId host, List<OverdueJob> overdue, long nowNs) {
        agent(host).reports.succeeded(nowNs);
        agent(host).overdue = overdue;
        agent(host).isTooOld = false;
    }

    /** The agent has answered, and is too old for recovery. The jobs that fail for that reason raise no alert. */
    void refused(HostId host, long nowNs) {
        reported(host, List.of(), nowNs);
        agent(host).isTooOld = true;
    }

    private Agent agent(HostId host) {
        return agents.computeIfAbsent(host, Agent::new);
    }

    /** @param busy hosts that are starting VMs. That excuses them, unless they were in trouble before */
    void observe(Optional<CellFacts> known, boolean hasCatalogs, Set<HostId> busy, long nowNs) {
        if (known.isEmpty() || hasCatalogs) {
            catalogs.rest();
        } else {
            catalogs.due(nowNs);
        }
        lacksCatalog = catalogs.overdue(nowNs).isPresent();
        List<HostId> fit =
                known.map(facts -> facts.having(CellFacts.Health.FIT)).orElse(List.of());
        fit.forEach(host -> agent(host).reports.due(nowNs));
        agents.forEach((host, agent) -> {
            agent.fitSinceNs = fit.contains(host) ? Math.min(agent.fitSinceNs, nowNs) : Long.MAX_VALUE;
            if (!fit.contains(host)) {
                agent.reports.rest();
                agent.overdue = List.of();
            }
        });
        List<Finding> found = find(nowNs);
        found.removeIf(one -> busy.contains(one.host) && fault(one.host).isEmpty());
        findings = found;
    }

    private List<Finding> find(long nowNs) {
        List<Finding> found = new ArrayList<>();
        List<Trouble> feeds = new ArrayList<>();
        agents.forEach((host, agent) -> {
            Optional<String> silence = agent.reports.overdue(nowNs);
            silence.filter(any -> !lacksCatalog)
                    .ifPresent(
                            text -> found.add(new Finding(host, AlertCode.NETWORK_LOST.code(), ofCoordinator(text))));
            Set<String> causes = new HashSet<>();
            for (OverdueJob job : silence.isPresent() ? List.<OverdueJob>of() : agent.overdue) {
                HostId peer = job.peer();
                if (peer == null && causes.add(job.related())) {
                    found.add(new Finding(host, job.related(), new Trouble(host, job).sentence()));
                } else if (peer != null && couldServe(peer, nowNs)) {
                    feeds.add(new Trouble(host, job));
                }
            }
        });
        while (!feeds.isEmpty()) {
            found.add(takeWorst(feeds));
        }
        return found;
    }

    /** A job that needs a peer fails for as long as that is away, and needs a moment after its return. */
    private boolean couldServe(HostId peer, long nowNs) {
        Agent agent = agents.get(peer);
        return agent != null
                && !agent.isTooOld
                && agent.fitSinceNs < nowNs - RecurringJob.LIMIT_NS
                && agent.reports.overdue(nowNs).isEmpty();
    }

    /** Blames the host that has a part in most of the failing feeds, and in doubt the reader. */
    private Finding takeWorst(List<Trouble> feeds) {
        HostId worst = agents.keySet().stream()
                .max(Comparator.comparingLong((HostId host) ->
                                feeds.stream().filter(one -> one.involves(host)).count())
                        .thenComparing(host -> feeds.stream().anyMatch(one -> one.host.equals(host))))
                .orElseThrow();
        List<Trouble> own = feeds.stream().filter(one -> one.involves(worst)).toList();
        feeds.removeAll(own);
        return new Finding(
                worst,
                own.get(0).job.related(),
                own.stream().limit(SENTENCES_MAX).map(Trouble::sentence).collect(Collectors.joining(" ")));
    }

    /** Why plans must not count on the host. Completes "the host ...". */
    Optional<String> fault(HostId host) {
        return findings.stream()
                .filter(one -> one.host.equals(host))
                .findFirst()
                .map(one -> "has a failing job (" + one.text.substring(0, one.text.length() - 1) + ")");
    }

    boolean lacksCatalog() {
        return lacksCatalog;
    }

    /** Adds an alert for each cause, or the error to the alert that stands for that cause already. */
    public void addAlerts(List<Alert> alerts, long nowNs) {
        Optional<String> unplanned = planning.overdue(nowNs);
        if (unplanned.isPresent()) {
            // The findings come from the steps, and are out of date.
            alerts.add(alert(unplanned.get()));
            return;
        }
        agents.forEach((host, agent) -> {
            if (agent.isTooOld && agent.fitSinceNs != Long.MAX_VALUE) {
                AlertCode code = AlertCode.AGENT_TOO_OLD;
                String text = "The agent of " + host + " is older than 0.6. Recovery gives " + host
                        + " no VM, and restarts its VMs only if you force that.";
                alerts.add(new Alert(code.code(), text, code.remedy(), host.value(), List.of(), List.of()));
            }
        });
        if (lacksCatalog) {
            String errors = agents.values().stream()
                    .flatMap(agent -> agent.reports.failure().stream())
                    .limit(SENTENCES_MAX)
                    .map(text -> Phrases.ended(" It " + text))
                    .collect(Collectors.joining());
            alerts.add(CellAlerts.ofCell(
                    AlertCode.RECOVERY_NO_CATALOG,
                    "This coordinator gets no VM catalog from the agents, and restarts no VM." + errors));
        }
        findings.forEach(finding -> add(finding, alerts));
    }

    private static void add(Finding finding, List<Alert> alerts) {
        String host = finding.host.value();
        for (int i = 0; i < alerts.size(); i++) {
            Alert old = alerts.get(i);
            boolean isRelated = old.code().equals(finding.related)
                    || (AlertCode.NETWORK_LOST.is(finding.related) && AlertCode.NETWORK_MTU.is(old.code()));
            if (isRelated && host.equals(old.host())) {
                String text = Phrases.joined(old.text(), finding.text);
                alerts.set(i, new Alert(old.code(), text, old.nextStep(), host, old.vms(), old.raisedBy()));
                return;
            }
        }
        AlertCode code = AlertCode.JOB_FAILING;
        alerts.add(new Alert(code.code(), finding.text, code.remedy(), host, List.of(), List.of()));
    }

    /** The alert for what {@link RecurringJob#overdue} says of a job of the coordinator itself. */
    public static Alert alert(String overdue) {
        return CellAlerts.ofCell(AlertCode.JOB_FAILING, ofCoordinator(overdue));
    }

    private static String ofCoordinator(String overdue) {
        return Phrases.ended("The coordinator " + overdue);
    }
}
