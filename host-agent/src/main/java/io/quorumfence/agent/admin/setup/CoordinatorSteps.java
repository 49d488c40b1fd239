package io.quorumfence.agent.admin.setup;

import io.netty.util.NetUtil;
import io.quorumfence.model.message.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Plans which hosts run a coordinator, their coordinator.yaml, and what lets {@code qf} find them. Pure. */
record CoordinatorSteps(SurveyedCell state) {
    private static final String SERVICE = "coordinator";
    private static final int ENOUGH = 3;

    /** The hosts that should run one. */
    List<CellFile.Host> wanted() {
        return state.file()
                .coordinatorsAmong(
                        host -> state.hosts().stream()
                                .anyMatch(one -> one.host().equals(host) && hasOne(one)),
                        host -> state.hosts().stream()
                                .anyMatch(one -> one.host().equals(host) && canGetOne(one)));
    }

    /** Without the keys, a default must not stand in the way of other changes. */
    private boolean canGetOne(SurveyedHost host) {
        return host.survey().has("package", SERVICE) && state.keys().signsFor(state.reference());
    }

    private boolean hasOne(SurveyedHost host) {
        return host.isReachable() ? host.isCoordinator() && !state.isNewcomer(host) : isListed(host);
    }

    private boolean isListed(SurveyedHost host) {
        String list = Stream.concat(Stream.of(state.reference()), state.staying().stream())
                .map(other -> other.text("coordinators"))
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("");
        return list.isEmpty() ? state.file().coordinators().contains(host.host()) : list.contains(url(host));
    }

    /** Those that exist and can be asked, also on hosts that leave. */
    List<SurveyedHost> existing() {
        return Stream.concat(state.staying().stream(), state.leaving().stream().filter(state::isOurs))
                .filter(SurveyedHost::isCoordinator)
                .toList();
    }

    /** A host that leaves has its address only in its own agent.yaml. */
    String url(SurveyedHost host) {
        String plane = state.file().planes().get(0);
        String address = host.agent().list("members").stream()
                .filter(entry -> host.host().addresses().isEmpty()
                        && SurveyedCell.nameOf(entry).equals(host.name()))
                .findFirst()
                .map(entry -> entry.text("addresses." + plane))
                .orElseGet(() -> state.file().address(host.host()));
        return "https://" + NetUtil.toSocketAddressString(address, state.file().port());
    }

    /** On the present members: new coordinators start before old ones stop. */
    void addAndRemove(Plan plan) {
        List<CellFile.Host> wanted = wanted();
        List<SurveyedHost> old = existing().stream()
                .filter(host -> !wanted.contains(host.host()))
                .toList();
        List<SurveyedHost> kept = state.staying().stream()
                .filter(host -> wanted.contains(host.host()))
                .toList();
        kept.stream().filter(host -> !host.isCoordinator()).forEach(host -> add(host, plan));
        if (kept.isEmpty() && !old.isEmpty()) {
            plan.refuse("no coordinator would be left; keep one on a member that is up until the new ones run");
        }
        for (SurveyedHost host : old) {
            plan.differs(host.name(), "runs a coordinator that the cell file does not want");
            if (host.settings("coordinator.yaml").list("cells").size() > 1) {
                plan.refuse("the coordinator on " + host.name() + " also serves other cells; take them out of its"
                        + " coordinator.yaml first");
            }
            plan.step(
                    "stop the coordinator on " + host.name(),
                    tools -> setup(tools).remove(host.host()));
            plan.note("Take " + url(host) + " out of the clouds and monitors that call it.");
        }
        if (wanted.size() < Math.min(ENOUGH, present().size())) {
            plan.loses(state.file().cell().value(), "fewer coordinators are left, and no VM restarts without one");
        }
        int enough = Math.min(ENOUGH, state.hosts().size());
        if (wanted.size() < enough) {
            plan.note("With " + Phrases.count(wanted.size(), SERVICE) + ", nothing restarts VMs once "
                    + Phrases.list(wanted.stream().map(CellFile.Host::id).toList()) + " "
                    + Phrases.agreeing(wanted.size(), "is", "are") + " down. "
                    + (state.file().options().namesCoordinators()
                            ? "Name " + enough + " or more in coordinators."
                            : "To add some, give more hosts the package and name the key directory."));
        }
    }

    private void add(SurveyedHost host, Plan plan) {
        plan.differs(host.name(), "no coordinator yet");
        if (!host.survey().has("package", SERVICE)) {
            plan.refuse(host.name() + ": install the package quorumfence-coordinator");
        }
        if (!state.keys().signsFor(state.reference())) {
            plan.refuse("to add a coordinator: " + state.keys().advice());
        }
        Settings model = existing().stream()
                .findFirst()
                .map(other -> other.settings("coordinator.yaml"))
                .orElse(Settings.NONE);
        Settings own = wanted(model.withList("cells", entry(model).stream().toList()));
        // By then the coordinators that leave have given their tokens to those on the present members.
        List<CellFile.Host> sources = (state.isNewcomer(host)
                        ? state.staying().stream().filter(other -> wanted().contains(other.host()))
                        : existing().stream())
                .map(SurveyedHost::host)
                .toList();
        if (sources.isEmpty()) {
            requireTokens(plan);
        }
        plan.step("start a coordinator on " + host.name() + ": " + url(host), tools -> {
            setup(tools).install(host.host(), GeneratedFiles.dump(SERVICE, own.tree()), sources);
            setup(tools).restart(host.host());
        });
    }

    /**
     * Once the members are as they should be.
     *
     * @param renewed hosts that have new certificates
     */
    void configure(List<SurveyedHost> renewed, ApplyOptions options, Plan plan) {
        List<CellFile.Host> wanted = wanted();
        for (SurveyedHost host : existing()) {
            if (wanted.contains(host.host())) {
                configure(host, renewed.contains(host), options.overwrite(), plan);
            }
        }
        state.newcomers().stream().filter(host -> wanted.contains(host.host())).forEach(host -> add(host, plan));
        connect(state.hosts(), wanted, state::isNewcomer, plan);
    }

    /** Those that the cell has, or had on a host that was reinstalled. */
    List<CellFile.Host> present() {
        return state.hosts().stream()
                .filter(host -> hasOne(host) || isListed(host))
                .map(SurveyedHost::host)
                .toList();
    }

    /** The section that the coordinators have now, whatever the cell file says. */
    Settings presentRecovery() {
        return existing().stream()
                .flatMap(host -> entry(host.settings("coordinator.yaml")).stream())
                .findFirst()
                .map(entry -> Settings.of(entry.get("recovery").orElse(null)))
                .orElseGet(state.file()::wholeRecovery);
    }

    /**
     * Adds and starts what these hosts lack, and changes no coordinator.yaml. A new one copies an existing one.
     *
     * @param corrects whether every coordinator.yaml follows the cell file instead
     */
    void complete(List<SurveyedHost> hosts, List<CellFile.Host> wanted, boolean corrects, Plan plan) {
        List<SurveyedHost> chosen =
                hosts.stream().filter(host -> wanted.contains(host.host())).toList();
        Optional<String> model = chosen.stream()
                .filter(host -> host.isCoordinator() && !corrects)
                .map(host -> host.text("coordinator.yaml"))
                .findFirst();
        if (model.isEmpty() && !chosen.isEmpty()) {
            requireTokens(plan);
        }
        for (SurveyedHost host : chosen) {
            if (corrects && host.isCoordinator()) {
                configure(host, false, true, plan);
            } else if (!host.isCoordinator() || !host.runs(SERVICE) || host.isRestartDue(SERVICE)) {
                plan.step("start the coordinator on " + host.name() + ": " + url(host), tools -> {
                    if (!host.isCoordinator()) {
                        setup(tools)
                                .install(
                                        host.host(),
                                        model.orElseGet(new GeneratedFiles(state.file())::coordinator),
                                        chosen.stream().map(SurveyedHost::host).toList());
                    }
                    setup(tools).restart(host.host());
                });
            }
        }
        connect(hosts, wanted, host -> !host.survey().isConfigured(), plan);
    }

    private void requireTokens(Plan plan) {
        if (state.unreachable().stream().anyMatch(this::hasOne)) {
            plan.refuse("a new coordinator needs the tokens of an existing one, and all of these are down. Boot one, or"
                    + " remove their hosts to begin with new tokens");
        }
    }

    private void connect(
            List<SurveyedHost> hosts, List<CellFile.Host> wanted, Predicate<SurveyedHost> isNew, Plan plan) {
        CellFile cell = state.file().withCoordinators(wanted);
        List<CellFile.Host> up = hosts.stream()
                .filter(host -> host.isReachable() && wanted.contains(host.host()))
                .map(SurveyedHost::host)
                .toList();
        for (SurveyedHost host : hosts) {
            boolean listed = host.text("coordinators").equals(ClientSetup.list(cell, host.host()));
            boolean hasToken = host.survey().has("has", "token") && !isNew.test(host);
            if (host.isReachable() && !up.isEmpty() && !(listed && hasToken)) {
                if (!isNew.test(host)) {
                    plan.differs(host.name(), listed ? "qf has no token" : "qf has another list of coordinators");
                }
                plan.step(
                        "connect qf on " + host.name() + " to the coordinators",
                        tools -> new ClientSetup(cell, tools.shell()).connect(host.host(), up));
            }
        }
    }

    private void configure(SurveyedHost host, boolean renewed, boolean overwrite, Plan plan) {
        FileChange change =
                new FileChange(host, SERVICE, wanted(host.settings("coordinator.yaml")), this::withoutAgents);
        change.describe(overwrite, plan);
        // The reader also opens the certificates, and may refuse those that are about to be renewed.
        if (change.isNeeded() && !renewed) {
            plan.check(tools -> setup(tools).requireValid(host.host(), change.wanted()));
        }
        LostProtection.ofCoordinator(host, withoutAgents(change.present()), withoutAgents(change.wanted()), plan);
        if (!agents(change.present()).equals(agents(change.wanted()))) {
            plan.differs(host.name(), "the coordinator has another list of hosts");
        }
        boolean stale = !host.runs(SERVICE) || host.isRestartDue(SERVICE);
        if (stale) {
            plan.differs(
                    host.name(),
                    "the coordinator "
                            + (host.runs(SERVICE) ? "has not restarted since its files changed" : "is not running"));
        }
        if (change.isNeeded() || stale || renewed) {
            if (existing().stream()
                    .filter(other -> other.runs(SERVICE))
                    .toList()
                    .equals(List.of(host))) {
                plan.note("Failover pauses for some seconds while the only running coordinator restarts.");
            }
            plan.step(
                    (change.isNeeded() ? "change coordinator.yaml and " : "") + (host.runs(SERVICE) ? "re" : "")
                            + "start the coordinator on " + host.name(),
                    tools -> {
                        change.make(tools);
                        setup(tools).restart(host.host());
                    });
        } else if (change.isUnrecorded()) {
            plan.step("note the present coordinator.yaml of " + host.name() + " as applied", change::make);
        }
    }

    /** Other cells stay as they are, and so does the entry of each host that stays, with its aliases. */
    private Settings wanted(Settings present) {
        Settings generated = new GeneratedFiles(state.file().withCoordinators(wanted())).coordinatorSettings();
        List<Settings> known = entry(present).map(entry -> entry.list("agents")).orElse(List.of());
        Settings fresh = entry(generated).orElseThrow();
        Settings own = fresh.withList(
                "agents",
                fresh.list("agents").stream()
                        .map(agent -> known.stream()
                                .filter(old -> SurveyedCell.nameOf(old).equals(SurveyedCell.nameOf(agent)))
                                .findFirst()
                                .orElse(agent))
                        .toList());
        List<Settings> cells = new ArrayList<>(present.list("cells"));
        int at = entry(present).map(cells::indexOf).orElse(-1);
        if (at < 0) {
            cells.add(own);
        } else {
            cells.set(at, own);
        }
        return generated.withList("cells", cells);
    }

    private Optional<Settings> entry(Settings coordinator) {
        return coordinator.list("cells").stream()
                .filter(entry -> String.valueOf(entry.get("cell").orElse(""))
                        .equals(state.file().cell().value()))
                .findFirst();
    }

    private List<String> agents(Settings coordinator) {
        return entry(coordinator).stream()
                .flatMap(entry -> entry.list("agents").stream())
                .map(SurveyedCell::nameOf)
                .sorted()
                .toList();
    }

    /** With this cell's keys at the top, as the cell file has them. */
    private Settings withoutAgents(Settings coordinator) {
        return coordinator
                .with("cells", null)
                .under(entry(coordinator)
                        .orElse(Settings.NONE)
                        .with("agents", null)
                        .with("cell", null)
                        .tree());
    }

    static CoordinatorSetup setup(Plan.Tools tools) {
        return new CoordinatorSetup(tools.cell(), tools.keys(), tools.shell(), tools.steps());
    }
}
