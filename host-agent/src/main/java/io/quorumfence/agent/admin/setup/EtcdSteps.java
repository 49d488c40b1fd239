package io.quorumfence.agent.admin.setup;

import io.quorumfence.model.message.Phrases;
import java.io.IOException;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the etcd that the cell runs itself; {@code qf-etcd} does the work on each host. A cluster begins with one
 * member, and all others join it the same way, whether they are new or have lost their data. Pure.
 */
record EtcdSteps(SurveyedCell state) {
    private static final String PROGRAM = "/usr/libexec/quorumfence/qf-etcd";
    static final String SURVEY = "[ ! -x " + PROGRAM + " ] || " + PROGRAM + " survey\n";

    private static final String MANUAL = "docs/reference/storages.md#a-lost-majority";
    private static final String MEANWHILE = "No VM was stopped. etcd may have one member less than it should.";

    private List<String> wanted() {
        return EtcdEntry.endpoints(StorageEntries.of(state.file()));
    }

    private List<SurveyedHost> all() {
        return Stream.concat(state.hosts().stream(), state.leaving().stream()).toList();
    }

    /** The hosts that should be members. */
    private List<SurveyedHost> members() {
        return state.hosts().stream().filter(host -> url(host).isPresent()).toList();
    }

    private Optional<String> url(SurveyedHost host) {
        return host.host().addresses().values().stream()
                .map(EtcdEntry::url)
                .filter(wanted()::contains)
                .findFirst();
    }

    private static boolean has(SurveyedHost host, String fact) {
        return host.survey().has("etcd", fact);
    }

    /** The URLs that the members with a majority list. Empty if no member has one. */
    private Set<String> listed(String... roles) {
        return Stream.of(roles)
                .flatMap(role -> all().stream().flatMap(host -> host.survey().values("etcd-" + role).stream()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Comes before these hosts first look at their storages. */
    void certify(Collection<SurveyedHost> hosts, Plan plan) {
        List<SurveyedHost> lacking = hosts.stream()
                .filter(host -> !wanted().isEmpty() && host.isReachable())
                .filter(host -> !has(host, "key")
                        || ((state.isNewcomer(host) || !host.survey().isConfigured()) && !isWorking(host)))
                .toList();
        if (lacking.isEmpty()) {
            return;
        }
        if (state.reference().survey().isConfigured() && !state.keys().signsFor(state.reference())) {
            plan.refuse("to make keys for etcd: " + state.keys().advice());
        }
        plan.step("copy keys for etcd to " + Phrases.list(lacking), tools -> {
            for (SurveyedHost host : lacking) {
                tools.run(
                        host,
                        EtcdAuthority.trusting(tools.keys(), host.host(), false)
                                + EtcdAuthority.certifying(tools.keys(), host.host()));
            }
        });
    }

    /** The part of etcd in a stage of {@link AuthoritySteps}. */
    enum Stage {
        LOAD,
        TRUST_BOTH,
        NEW_CERTIFICATE,
        TRUST_NEW
    }

    /** A script that takes a host's etcd through that stage. Empty for a host without keys for etcd. */
    String follow(Stage stage, SurveyedHost host, CellKeys keys) throws IOException {
        if (!has(host, "key")) {
            return "";
        }
        // A host that was down cannot join with its old certificate once the others have dropped that authority.
        List<PublicKey> current = KeyState.publicKeys(KeyState.of(keys).authority());
        boolean isLate =
                state.staying().stream().anyMatch(other -> other.authorities().equals(current));
        String change = switch (stage) {
            case LOAD -> "";
            case TRUST_BOTH ->
                EtcdAuthority.trusting(keys, host.host(), true)
                        + (isLate ? EtcdAuthority.certifying(keys, host.host()) : "");
            case NEW_CERTIFICATE -> EtcdAuthority.certifying(keys, host.host());
            case TRUST_NEW -> EtcdAuthority.trusting(keys, host.host(), false);
        };
        return change + PROGRAM + " refresh\n";
    }

    /**
     * Starts, renews and adds members. Those that are to go stay until {@link #shrink}, unless they are down.
     *
     * @param hosts those that have their keys by now
     * @param renewed hosts whose agents are about to restart for new certificates
     */
    void grow(Collection<SurveyedHost> hosts, Collection<SurveyedHost> renewed, Plan plan) {
        if (wanted().isEmpty()) {
            return;
        }
        List<SurveyedHost> present = members().stream()
                .filter(host -> host.isReachable() && hosts.contains(host))
                .toList();
        present.forEach(host -> check(host, plan));
        boolean hasStarted = restart(present, renewed, plan);
        List<SurveyedHost> joining = new ArrayList<>(present.stream()
                .filter(host -> !has(host, "data")
                        || !listed("voter").contains(url(host).orElseThrow()))
                .toList());
        if (all().stream().noneMatch(host -> has(host, "data"))) {
            if (!mayCreate(joining, plan)) {
                return;
            }
            SurveyedHost first = joining.remove(0);
            plan.step("start a new etcd on " + first.name(), tools -> tools.run(first, command("create", first)));
        } else if (listed("voter").isEmpty() && !hasStarted) {
            plan.leave("etcd has no majority. Boot the hosts of its members and repeat this command, or see " + MANUAL
                    + ".");
            return;
        }
        evictDead(plan);
        join(joining, plan);
    }

    private void check(SurveyedHost host, Plan plan) {
        if (!has(host, "installed")) {
            plan.refuse(host.name() + ": install the packages etcd-server and etcd-client, or on RHEL etcd from"
                    + " PostgreSQL's repository pgdg-rhel9-extras (docs/reference/storages.md#the-cells-own-etcd)");
        } else if (has(host, "outdated")) {
            plan.refuse(host.name() + ": install etcd 3.4 or later; its present version cannot add members safely");
        }
        host.survey().values("etcd-url").stream()
                .filter(own -> has(host, "data") && !wanted().contains(own))
                .filter(own -> listed("voter").isEmpty() || listed("voter").contains(own))
                .forEach(own -> plan.refuse(host.name() + ": its etcd is at " + own
                        + " and cannot move to another network; name that one in the entry's key network"));
    }

    /** Returns whether a member starts that did not run, or could not reach the others. */
    private boolean restart(List<SurveyedHost> present, Collection<SurveyedHost> renewed, Plan plan) {
        boolean starts = false;
        for (SurveyedHost host : state.hosts()) {
            boolean isMember = present.contains(host)
                    && has(host, "data")
                    && (listed("voter").isEmpty()
                            || listed("voter", "learner").contains(url(host).orElseThrow()));
            if (renewed.contains(host) && has(host, "key")) {
                plan.step(
                        "renew the keys for etcd on " + host.name() + (isMember ? ", and restart its member" : ""),
                        tools -> tools.run(host, follow(Stage.NEW_CERTIFICATE, host, tools.keys())));
            }
            if (isMember && (!has(host, "active") || has(host, "stale"))) {
                starts = true;
                plan.differs(host.name(), has(host, "active") ? "etcd runs with old keys" : "etcd is not running");
                plan.step("start etcd on " + host.name(), tools -> tools.run(host, PROGRAM + " start"));
            }
        }
        return starts;
    }

    /** A second cluster beside one that still exists could let two parts of the cell decide. */
    private boolean mayCreate(List<SurveyedHost> joining, Plan plan) {
        Set<String> unseen = new TreeSet<>(wanted());
        all().forEach(host -> unseen.addAll(EtcdEntry.endpoints(host.agent().list("storages"))));
        all().stream()
                .flatMap(host -> host.survey().values("address").stream())
                .forEach(address -> unseen.remove(EtcdEntry.url(address)));
        members().stream()
                .filter(SurveyedHost::isReachable)
                .forEach(host -> unseen.remove(url(host).orElseThrow()));
        if (!unseen.isEmpty()) {
            plan.refuse("a new etcd needs the hosts of all its members, and ssh does not reach that of "
                    + Phrases.list(unseen));
        }
        return unseen.isEmpty() && !joining.isEmpty();
    }

    /** etcd takes a new member only while it reaches all that it has. */
    private void evictDead(Plan plan) {
        for (String url : listed("voter", "learner")) {
            Optional<SurveyedHost> owner = members().stream()
                    .filter(host -> url(host).orElseThrow().equals(url))
                    .findFirst();
            if (owner.map(host -> host.isReachable() && !has(host, "data")).orElseGet(() -> !isRunning(url))) {
                owner.ifPresent(host -> plan.differs(host.name(), "etcd has lost its data"));
                evict(url, working(), plan);
            }
        }
    }

    private boolean isRunning(String url) {
        return all().stream().anyMatch(host -> host.survey().has("etcd-url", url) && isWorking(host));
    }

    private static boolean isWorking(SurveyedHost host) {
        return !host.survey().values("etcd-voter").isEmpty();
    }

    private SurveyedHost working() {
        return all().stream().filter(EtcdSteps::isWorking).findFirst().orElseThrow();
    }

    private static void evict(String url, SurveyedHost through, Plan plan) {
        plan.step(
                "take the member at " + url + " out of etcd",
                MEANWHILE,
                tools -> tools.run(through, PROGRAM + " evict " + Scripts.quoted(url)));
    }

    private void join(List<SurveyedHost> joining, Plan plan) {
        List<SurveyedHost> down = members().stream()
                .filter(host -> !host.isReachable()
                        && listed("voter").contains(url(host).orElseThrow()))
                .toList();
        if (!down.isEmpty() && !joining.isEmpty()) {
            String why = Phrases.list(joining) + " cannot join etcd while " + Phrases.list(down)
                    + " is down. Boot it, or give its place in etcd to another host";
            if (wanted().containsAll(listed("voter"))) {
                plan.leave(why + ", and run qf cell apply.");
            } else {
                plan.refuse(why);
            }
            return;
        }
        for (SurveyedHost host : joining) {
            plan.step(
                    "add " + host.name() + " to etcd, and wait until it has the data",
                    MEANWHILE,
                    tools -> tools.run(host, command("join", host)));
        }
    }

    private String command(String verb, SurveyedHost host) {
        Stream<String> others =
                Stream.concat(wanted().stream(), listed("voter").stream()).distinct();
        return Stream.concat(Stream.of(verb, host.name(), url(host).orElseThrow()), others)
                .map(Scripts::quoted)
                .collect(Collectors.joining(" ", PROGRAM + " ", ""));
    }

    /** Comes last, when no agent uses these members any more. */
    void shrink(Plan plan) {
        List<SurveyedHost> retiring = all().stream()
                .filter(host ->
                        url(host).isEmpty() && !host.survey().values("etcd-url").isEmpty())
                .toList();
        if (wanted().isEmpty()
                && all().stream().anyMatch(host -> has(host, "key"))
                && !state.unreachable().isEmpty()) {
            plan.leave("etcd runs on until every host knows that the cell has left it.");
            return;
        }
        if (!wanted().isEmpty() && listed("voter").isEmpty()) {
            return; // Their data may be needed for a majority.
        }
        members().stream()
                .filter(SurveyedHost::isReachable)
                .findFirst()
                .ifPresent(staying -> listed("voter", "learner").stream()
                        .filter(url -> !wanted().contains(url) && isRunning(url))
                        .forEach(url -> evict(url, staying, plan)));
        for (SurveyedHost host : retiring) {
            plan.differs(host.name(), "runs etcd, and is not among its hosts");
            plan.step("stop etcd on " + host.name(), tools -> tools.run(host, PROGRAM + " retire"));
        }
        (wanted().isEmpty() ? all() : state.leaving())
                .stream()
                        .filter(host -> has(host, "key"))
                        .forEach(host -> plan.step(
                                "delete the keys for etcd on " + host.name(),
                                tools -> tools.run(host, "rm -f " + EtcdEntry.AUTHORITY + " " + EtcdEntry.KEY)));
    }
}
