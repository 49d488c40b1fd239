package io.quorumfence.agent.admin.setup;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Makes a running cell match its file: looks at all hosts, shows the {@link Plan}, and runs its steps in turn. */
public record CellApply(CellFile cell, CellKeys keys, RemoteShell shell, Steps steps) {

    public boolean run(ApplyOptions options, ApplyReport report) throws IOException {
        Map<ReceiverFile, String> sources = ReceiverFile.readSources(cell);
        PlanRunner runner = new PlanRunner(cell, keys, shell, steps, report);
        Optional<SurveyedCell> state = Optional.of(runner.survey());
        if (new StorageSteps(state.get()).isUnfinished()) {
            Plan first = checked(state.get(), options);
            new EtcdSteps(state.get()).certify(state.get().staying(), first);
            new StorageSteps(state.get()).plan(first);
            state = runner.runFirst(first, state.get());
        }
        if (state.isPresent() && (options.replaceAuthority() || new AuthoritySteps(state.get()).isUnfinished())) {
            Plan first = checked(state.get(), options);
            new AuthoritySteps(state.get()).plan(first);
            state = runner.runFirst(first, state.get());
        }
        if (state.isEmpty()) {
            return true;
        }
        Plan plan = plan(state.get(), sources, options, Instant.now());
        runner.runLast(plan, state.get());
        if (plan.leftOver().isEmpty() && !runner.hasChanged()) {
            steps.say("Cell " + cell.cell() + " matches its file. Nothing to do.");
        } else {
            steps.finish("Cell " + cell.cell() + " matches its file"
                    + (plan.leftOver().isEmpty() ? "." : ", except for the above."));
        }
        return plan.leftOver().isEmpty();
    }

    private static Plan checked(SurveyedCell state, ApplyOptions options) {
        Plan plan = new Plan();
        TooOldAgents.check(state, plan);
        Reachability.check(state, plan);
        new CellFileSteps(state).check(options.overwrite(), plan);
        return plan;
    }

    /** Pure. The order of these calls is the order of the steps. */
    static Plan plan(SurveyedCell state, Map<ReceiverFile, String> sources, ApplyOptions options, Instant now) {
        Plan plan = checked(state, options);
        AgentSteps agents = new AgentSteps(state, options);
        MemberSteps members = new MemberSteps(state, agents, options);
        CoordinatorSteps coordinators = new CoordinatorSteps(state);
        EtcdSteps etcd = new EtcdSteps(state);

        // What can still refuse comes before any change.
        agents.checkHealth(plan);
        etcd.certify(state.hosts(), plan);
        members.prepareNewcomers(plan);
        new CellFileSteps(state).store(plan);
        new AuthoritySteps(state).checkFinished(plan);
        // An agent with an expired certificate cannot even be asked whether it may restart.
        List<SurveyedHost> renewed = new CertificateSteps(state, options, now).plan(plan);
        etcd.grow(state.hosts(), renewed, plan);
        // A coordinator hands its tokens on and gets a successor while its host is still a member.
        new TokenSteps(state).plan(plan);
        ReceiverSteps receivers = new ReceiverSteps(state, sources, coordinators.wanted());
        receivers.distribute(plan);
        coordinators.addAndRemove(plan);
        List<SurveyedHost> all = Stream.concat(
                        state.hosts().stream(), state.leaving().stream().filter(state::isOurs))
                .toList();
        new MigrationSteps(state.file(), all, state.file().wholeRecovery(), options.renewCertificates()).plan(plan);
        members.remove(plan);
        agents.configure(renewed, plan);
        members.add(plan);
        coordinators.configure(renewed, options, plan);
        receivers.removeUnused(plan);
        // These two change the agent.yaml that the steps above have left, on all hosts, the new ones too.
        new StorageSteps(state).plan(plan);
        new MacKeySteps(state, options).plan(plan);
        etcd.shrink(plan);
        new SshKeySteps(state, options).plan(plan);
        new KnownHostsSteps(state.hosts()).plan(plan);
        return plan;
    }
}
