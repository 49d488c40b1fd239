package io.quorumfence.agent.fencing.power;

import io.quorumfence.agent.config.PowerDevice;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How fast and how well each fence device has answered this process. An off uses that to tell whether a level of
 * devices can be relied on, and {@link PowerCheck} to warn of a slow device. Any thread.
 */
final class DeviceHistory {
    final LoginPauses logins;

    /** Only of devices whose last status was answered. */
    private final Map<PowerDevice, Duration> statusTimes = new ConcurrentHashMap<>();

    private final Set<PowerDevice> failedOff = ConcurrentHashMap.newKeySet();
    private final Set<PowerDevice> sentOff = ConcurrentHashMap.newKeySet();

    DeviceHistory(PowerSpec spec) {
        logins = new LoginPauses(spec);
    }

    void statusEnded(PowerDevice device, DeviceAnswer answer, Duration took) {
        if (answer.kind() == DeviceAnswer.Kind.ZERO || answer.kind() == DeviceAnswer.Kind.TWO) {
            statusTimes.put(device, took);
            logins.answered(device);
        } else {
            statusTimes.remove(device);
        }
    }

    void offEnded(PowerDevice device, DeviceAnswer answer) {
        if (answer.kind() == DeviceAnswer.Kind.NOT_BEGUN) {
            return;
        }
        sentOff.add(device);
        if (answer.kind() == DeviceAnswer.Kind.ZERO) {
            failedOff.remove(device);
        } else {
            failedOff.add(device);
        }
    }

    void onEnded(PowerDevice device, DeviceAnswer answer) {
        if (answer.kind() != DeviceAnswer.Kind.NOT_BEGUN) {
            sentOff.remove(device);
        }
    }

    /** Whether it was sent an off, and no on since. */
    boolean wasSentOff(PowerDevice device) {
        return sentOff.contains(device);
    }

    Optional<Duration> statusTime(PowerDevice device) {
        return Optional.ofNullable(statusTimes.get(device));
    }

    /**
     * How long the device would take to accept an off, by its last status. A fence agent reads the status first and
     * then sends the command. fence_redfish makes one more request between the two, and two more before both unless it
     * is told the system's address.
     */
    Optional<Duration> offTime(PowerDevice device) {
        return statusTime(device).map(status -> {
            if (!device.agent().equals("fence_redfish")) {
                return status.multipliedBy(2);
            }
            return device.has("systems_uri")
                    ? status.multipliedBy(3)
                    : status.multipliedBy(5).dividedBy(3);
        });
    }

    /** Whether an off can be expected to work within this time. */
    boolean isReliable(PowerDevice device, Duration limit) {
        return !failedOff.contains(device)
                && offTime(device).filter(time -> time.compareTo(limit) <= 0).isPresent();
    }
}
