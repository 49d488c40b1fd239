package io.quorumfence.agent.effect.power;

import io.quorumfence.agent.probe.clock.NanoClock;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PowerAnswer;
import io.quorumfence.model.observation.EffectObservation.PowerChecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;

/** Whether power could be used against a host: agents there, their parameters known, their devices answering. */
final class PowerCheck {
    private final FenceMetadata metadata;
    private final PowerSpec spec;
    private final NanoClock clock;
    private final Executor devices;

    PowerCheck(PowerSpec spec, FenceMetadata metadata, NanoClock clock, Executor devices) {
        this.metadata = metadata;
        this.spec = spec;
        this.clock = clock;
        this.devices = devices;
    }

    PowerChecked of(HostId host) {
        for (List<PowerDevice> level : spec.levels().getOrDefault(host, List.of())) {
            for (PowerDevice device : level) {
                Optional<String> wrong = wrong(device);
                if (wrong.isPresent()) {
                    return new PowerChecked(host, false, PowerAnswer.UNKNOWN, wrong.get());
                }
            }
        }
        return status(host);
    }

    PowerChecked status(HostId host) {
        try {
            HostCall.Result result = new HostCall(spec, metadata, host, devices, clock)
                    .status(clock.nowNs() + spec.timeout().toNanos());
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
