package io.quorumfence.agent.fencing.local;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorumfence.agent.alert.AlertDelivery;
import io.quorumfence.agent.alert.AlertSpec;
import io.quorumfence.agent.alert.RaisedAlertsFile;
import io.quorumfence.agent.alert.StandingAlerts;
import io.quorumfence.agent.config.AgentConfig;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.VmNames;
import io.quorumfence.model.observation.Observation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Hands the commands of self-fencing to their adapters: actions on the host, saved state and alerts. */
public final class SelfFenceEffects {
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

    private final SelfFenceFile memory;
    private final HostActions actions;
    private final StandingAlerts standing;
    private final Optional<RaisedAlertsFile> alerts;

    public SelfFenceEffects(
            AgentConfig config,
            SelfFenceFile memory,
            MeterRegistry meters,
            VmNames names,
            LongSupplier clockNs,
            Consumer<Observation> inbox) {
        this.memory = memory;
        AgentConfig.SelfFence deeds = config.selfFence();
        actions = new HostActions(
                new HostActions.Spec(
                        deeds.trigger() == AgentConfig.Trigger.SYSRQ ? Optional.of(deeds.sysrq()) : Optional.empty(),
                        deeds.trigger() == AgentConfig.Trigger.COMMAND ? deeds.rebootCommand() : List.of(),
                        deeds.gracefulCommand(),
                        deeds.restartCommand()),
                clockNs,
                inbox);
        standing = new StandingAlerts(config.cell().cell(), meters, names);
        AgentConfig.Alerting told = config.alerting();
        boolean receiver = told.webhook().isPresent() || !told.command().isEmpty();
        AlertSpec spec = new AlertSpec(
                config.cell().cell().value(),
                config.cell().host().value(),
                told.webhook(),
                told.tokenFile(),
                told.command(),
                told.timeout(),
                told.retryFor(),
                FIRST_PAUSE);
        alerts = receiver
                ? Optional.of(new RaisedAlertsFile(
                        config.journal(), new AlertDelivery(spec, names, meters, inbox, clockNs)::deliver))
                : Optional.empty();
        alerts.ifPresent(file -> file.start(clockNs));
    }

    /** Whether it was one of its commands. */
    public boolean execute(LocalCommand command) {
        if (command instanceof LocalCommand.StoreMemory c) {
            memory.store(c);
        } else if (command instanceof LocalCommand.ActOnHost c) {
            actions.act(c);
        } else if (command instanceof LocalCommand.DeliverAlert c) {
            standing.note(c);
            // A failed delivery must not ask for another one.
            alerts.filter(delivery -> !AlertCode.ALERT_UNDELIVERED.is(c.code()))
                    .ifPresent(delivery -> delivery.deliver(c));
        } else {
            return false;
        }
        return true;
    }
}
