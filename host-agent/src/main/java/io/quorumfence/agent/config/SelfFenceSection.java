package io.quorumfence.agent.config;

import io.quorumfence.config.DeadlineRules;
import io.quorumfence.config.Deadlines;
import io.quorumfence.config.DurationText;
import io.quorumfence.config.Reaction;
import io.quorumfence.config.StorageCare;
import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.yaml.YamlSection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The sections {@code selfFence} and {@code alerts}. What agent.yaml says holds before what agent.properties says, and
 * both before the preset.
 *
 * @param failures rounds in a row that must have failed; 0 when nobody asked for any
 */
record SelfFenceSection(
        SelfFenceAction action,
        boolean on,
        Duration cooldown,
        int failures,
        boolean standIn,
        boolean freezes,
        Optional<Boolean> isFreezeOptional,
        AgentConfig.SelfFence deeds) {
    static final Map<String, Boolean> SWITCH = new LinkedHashMap<>();
    private static final Map<String, Action> ACTIONS = new LinkedHashMap<>();

    /** A value of the key {@code action}. */
    private record Action(SelfFenceAction published, boolean freezes, boolean isOptional) {}

    static {
        SWITCH.put("on", true);
        SWITCH.put("off", false);
        // As YAML itself reads the two.
        SWITCH.put("true", true);
        SWITCH.put("false", false);
        Arrays.stream(SelfFenceAction.values())
                .filter(SelfFenceAction::isConfigurable)
                .forEach(action -> ACTIONS.put(action.word(), new Action(action, false, false)));
        ACTIONS.put(Reaction.FREEZE, new Action(SelfFenceAction.STOP_VMS, true, false));
        ACTIONS.put(Reaction.FREEZE_OR_STOP, new Action(SelfFenceAction.STOP_VMS, true, true));
    }

    private static final Map<String, Boolean> SCOPES = Map.of("all", false, "lost-storage", true);
    private static final Map<String, Boolean> HANGS = Map.of("alert", false, "reset", true);

    static SelfFenceSection read(YamlSection s, AgentProperties properties) {
        boolean lostStorage = s.choice("scope", false, SCOPES);
        // qf cell init writes freeze-or-stop unasked, so an action in agent.properties comes before it.
        Optional<Action> chosen = s.choice("action", ACTIONS)
                .filter(own -> !own.isOptional() || properties.action().isEmpty());
        SelfFenceAction action = from(s, "action", chosen.map(Action::published), properties.action())
                .orElseGet(() -> s.choice("action", new Action(SelfFenceAction.STOP_VMS, false, false), ACTIONS)
                        .published());
        if (lostStorage && !action.isEnforceable()) {
            throw s.wrong(
                    "scope",
                    "lost-storage needs an action that stops VMs, and " + action.word() + " does not; use all");
        }
        boolean on = from(s, "reaction", s.choice("reaction", SWITCH), properties.reaction())
                .orElseGet(() -> s.choice("reaction", true, SWITCH));
        Duration preset = DeadlineRules.presetCooldown(action);
        Optional<Duration> given = s.text("cooldown").map(text -> DurationText.parse(s.at("cooldown"), text));
        Duration cooldown = from(s, "cooldown", given, properties.cooldown()).orElseGet(() -> {
            s.ledger().derived(s.at("cooldown"), DurationText.of(preset), "default of action " + action.word());
            return preset;
        });
        // Absent in both: the lease of the profile is long enough for what it was made for.
        boolean counted = s.ledger().isExplicit(s.at("consecutiveFailures"));
        int own = s.number("consecutiveFailures", 0, 1, DeadlineRules.FAILURES_MAX);
        int failures = from(
                        s, "consecutiveFailures", counted ? Optional.of(own) : Optional.empty(), properties.failures())
                .orElse(0);
        return new SelfFenceSection(
                action,
                on,
                cooldown,
                failures,
                s.choice("standIn", true, SWITCH),
                chosen.filter(Action::freezes).isPresent(),
                chosen.filter(Action::isOptional).map(any -> true),
                deeds(s, lostAfter(s, lostStorage, StorageCare.LOST_AFTER)));
    }

    /** The file's own word first, then what agent.properties says, which is then noted with its line. */
    private static <T> Optional<T> from(
            YamlSection s, String key, Optional<T> own, Optional<AgentProperties.Given<T>> other) {
        if (own.isPresent() || other.isEmpty()) {
            return own;
        }
        Object value = other.get().value();
        String shown = value instanceof SelfFenceAction action
                ? action.word()
                : value instanceof Duration span
                        ? DurationText.of(span)
                        : value instanceof Boolean flag ? (flag ? "on" : "off") : String.valueOf(value);
        s.ledger().derived(s.at(key), shown, other.get().source());
        return other.map(AgentProperties.Given::value);
    }

    /** The key {@code lostAfter} of this section or of a storage; empty unless VMs are stopped for lost disks. */
    static Optional<Duration> lostAfter(YamlSection s, boolean stopsVms, Duration preset) {
        Optional<Duration> given = s.text("lostAfter").map(text -> DurationText.parse(s.at("lostAfter"), text));
        if (given.isPresent() && !stopsVms) {
            throw s.wrong("lostAfter", "needs selfFence.scope: lost-storage");
        }
        if (given.isEmpty() && stopsVms) {
            s.ledger().preset(s.at("lostAfter"), DurationText.of(preset));
            return Optional.of(preset);
        }
        return given;
    }

    private static AgentConfig.SelfFence deeds(YamlSection s, Optional<Duration> lostAfter) {
        AgentConfig.Trigger trigger =
                s.choice("trigger", AgentConfig.Trigger.WATCHDOG, YamlSection.words(AgentConfig.Trigger.values()));
        List<String> reboot = s.command("rebootCommand", List.of());
        if (trigger == AgentConfig.Trigger.COMMAND && reboot.isEmpty()) {
            throw s.wrong("rebootCommand", "is missing; trigger command needs it");
        }
        boolean resets = s.choice("hangingDisks", lostAfter.isPresent(), HANGS);
        if (resets && lostAfter.isEmpty()) {
            throw s.wrong("hangingDisks", "reset needs selfFence.scope: lost-storage");
        }
        return new AgentConfig.SelfFence(
                trigger,
                s.absolute("sysrq", Path.of("/proc/sysrq-trigger")),
                reboot,
                s.command("gracefulCommand", List.of("/usr/bin/systemctl", "--no-block", "reboot")),
                s.command(
                        "restartCommand",
                        List.of(
                                "/usr/bin/systemctl",
                                "--no-block",
                                "try-restart",
                                // As patterns, so that a daemon that is not installed is no error.
                                "libvirtd*.service",
                                "virtqemud*.service",
                                "quorumfence-agent.service")),
                lostAfter,
                resets);
    }

    Reaction reaction(boolean shadow) {
        return new Reaction(on, shadow, cooldown, standIn, freezes, isFreezeOptional);
    }

    /** The key {@code act} of the section {@code deadlines}. A profile's value is only enough for killing VMs. */
    Duration act(YamlSection s, Duration ofProfile) {
        Duration act = s.duration("act", ofProfile);
        if (action != SelfFenceAction.GRACEFUL_REBOOT || s.has("act")) {
            return act;
        }
        s.ledger()
                .derived(
                        s.at("act"),
                        DurationText.of(DeadlineRules.GUESTS_SHUTDOWN),
                        "default of action " + action.word());
        return DeadlineRules.GUESTS_SHUTDOWN;
    }

    /** The deadlines with a lease that is long enough for the failures that must come first. */
    Deadlines withFailures(YamlSection s, Deadlines given) {
        if (failures == 0) {
            return given;
        }
        Duration self = DeadlineRules.self(given.self(), s.ledger().isExplicit(s.at("self")), failures, given.beat());
        if (!self.equals(given.self())) {
            s.ledger().derived(s.at("self"), DurationText.of(self), "raised for selfFence.consecutiveFailures");
        }
        return new Deadlines(given.beat(), given.suspect(), self, given.act(), given.watchdog(), given.margin());
    }

    static AgentConfig.Alerting alerting(YamlSection s) {
        record Hook(Optional<URI> url, Optional<Path> token) {}
        Hook hook = s.in(
                "webhook",
                w -> new Hook(
                        w.hiddenText("url", text -> AlertTarget.shown(AlertTarget.parse(w.at("url"), text)))
                                .map(text -> AlertTarget.parse(w.at("url"), text)),
                        w.absolute("tokenFile")));
        if (hook.token.isPresent() && hook.url.isEmpty()) {
            throw s.wrong("webhook.url", "is missing; webhook.tokenFile needs it");
        }
        return new AgentConfig.Alerting(
                hook.url,
                hook.token,
                s.command("command", List.of()),
                s.duration("timeout", Duration.ofSeconds(5), Duration.ofMillis(100), Duration.ofMinutes(1)),
                s.duration("retryFor", Duration.ofMinutes(2), Duration.ZERO, Duration.ofHours(1)));
    }
}
