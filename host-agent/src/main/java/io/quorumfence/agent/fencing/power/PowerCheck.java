package io.quorumfence.agent.fencing.power;

import io.quorumfence.agent.config.PowerDevice;
import io.quorumfence.agent.host.clock.NanoClock;
import io.quorumfence.config.DurationText;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PowerAnswer;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.observation.EffectObservation.PowerChecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Checks a host's power fencing, so that operators learn of a fault before a failover needs it: the fence agents are
 * installed, know their parameters, and get answers from their devices in time.
 */
final class PowerCheck {
    private final FenceMetadata metadata;
    private final DeviceHistory history;
    private final PowerSpec spec;
    private final NanoClock clock;
    private final HostId host;
    private final HostCall call;

    PowerCheck(
            PowerSpec spec,
            FenceMetadata metadata,
            DeviceHistory history,
            NanoClock clock,
            Executor devices,
            HostId host) {
        this.metadata = metadata;
        this.history = history;
        this.spec = spec;
        this.clock = clock;
        this.host = host;
        call = new HostCall(spec, metadata, history, host, devices, clock);
    }

    /** From any thread. The result then says nothing about the devices. */
    void cancel() {
        call.cancel();
    }

    boolean isCancelled() {
        return call.isCancelled();
    }

    PowerChecked whole() {
        for (PowerDevice device : spec.devicesOf(host)) {
            Optional<String> wrong = wrong(device);
            if (wrong.isPresent()) {
                return new PowerChecked(host, false, PowerAnswer.UNKNOWN, wrong.get());
            }
        }
        return withSpeed(status(true));
    }

    /** A device that answers a status in time may still be too slow for an off, which takes more requests. */
    private PowerChecked withSpeed(PowerChecked status) {
        boolean ok = status.ok();
        StringBuilder detail = new StringBuilder(status.detail());
        for (PowerDevice device : spec.devicesOf(host)) {
            Optional<Duration> needed = history.offTime(device);
            if (needed.isEmpty()) {
                detail.append(advice(device));
            } else if (needed.get().compareTo(spec.timeout()) > 0) {
                ok = false;
                detail.append(tooSlow(device, needed.get()))
                        .append("power.timeout is ")
                        .append(DurationText.of(spec.timeout()))
                        .append(advice(device));
            } else if (spec.offWindow()
                    .filter(window -> needed.get().compareTo(window) > 0)
                    .isPresent()) {
                detail.append(tooSlow(device, needed.get()))
                        .append("only ")
                        .append(seconds(spec.offWindow().orElseThrow()))
                        .append(" are left before the watchdog's proof, which then ends the fencing")
                        .append(advice(device));
            }
        }
        return new PowerChecked(status.host(), ok, status.answer(), detail.toString());
    }

    private String tooSlow(PowerDevice device, Duration needed) {
        return "; an off cannot be sent in time: " + device.agent() + " took "
                + seconds(history.statusTime(device).orElse(Duration.ZERO)) + " for a status and needs about "
                + seconds(needed) + " for an off, but ";
    }

    private static String seconds(Duration span) {
        return Phrases.seconds(span.toMillis());
    }

    /** The parameters without which the usual fence agents make needless requests. */
    private static String advice(PowerDevice device) {
        if (device.agent().equals("fence_redfish") && !device.has("systems_uri")) {
            return "; the parameter systems_uri saves two requests in each call";
        }
        return device.agent().equals("fence_ipmilan") && !device.has("cipher")
                ? "; if the BMC is slow or times out, set the parameter cipher, usually to 3 or 17"
                : "";
    }

    PowerChecked status(boolean isRoutine) {
        try {
            long deadlineNs = clock.nowNs() + spec.timeout().toNanos();
            HostCall.Result result = isRoutine ? call.routineStatus(deadlineNs) : call.status(deadlineNs);
            // A second level that is silent will be missed when the first one is.
            boolean ok = result.everyDeviceAnswered() && result.answer() != PowerAnswer.UNKNOWN;
            return new PowerChecked(host, ok, result.answer(), result.words());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new PowerChecked(host, false, PowerAnswer.UNKNOWN, "the agent is stopping");
        }
    }

    private Optional<String> wrong(PowerDevice device) {
        Path agent = spec.agents().resolve(device.agent());
        if (!Files.isExecutable(agent)) {
            return Optional.of("there is no program " + agent);
        }
        Set<String> known = metadata.parameters(device.agent());
        if (known.isEmpty()) {
            return Optional.of(device.agent() + " prints no metadata");
        }
        if (metadata.isKnownAsFabric(device.agent())) {
            return Optional.of(
                    device.agent() + " cuts a host off from a fabric and leaves its VMs running; use an agent"
                            + " that switches power");
        }
        Set<String> asked = new HashSet<>(device.parameters().keySet());
        if (device.hasSecret()) {
            asked.add(device.secretName());
        }
        asked.removeIf(name -> known.contains(name) || known.contains(name.replace('-', '_')));
        return asked.isEmpty()
                ? Optional.empty()
                : Optional.of(device.agent() + " has no parameter "
                        + asked.stream().sorted().toList());
    }
}
