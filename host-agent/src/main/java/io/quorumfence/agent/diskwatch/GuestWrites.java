package io.quorumfence.agent.diskwatch;

import io.quorumfence.agent.libvirt.Libvirt;
import io.quorumfence.model.VmId;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Asks qemu about a guest's writes, so that the disk watch can tell a disk that hangs from an idle one. No call touches
 * the storage, but each waits for a qemu that hangs. Any thread.
 */
final class GuestWrites implements AutoCloseable {
    /**
     * One disk of a running VM.
     *
     * @param virtio the id of the virtio device that carries its requests; empty on other buses
     * @param mayArm false where another program may use the write threshold to enlarge the volume
     */
    record Device(VmId vm, String target, String virtio, boolean mayArm) {}

    private final Libvirt libvirt;

    GuestWrites(String uri) {
        libvirt = new Libvirt(uri);
    }

    /** How many writes have succeeded in this run. */
    long completed(Device disk) throws IOException {
        return libvirt.call(client -> client.with(disk.vm(), domain -> domain.blockStats(disk.target()).wr_req))
                .orElseThrow(() -> new IOException("the VM has ended"));
    }

    /** Sets the disk's write threshold, whose event comes before the write. False if that is not possible now. */
    boolean reportNextWrite(Device disk) {
        try {
            // During a migration, the call would wait for its end.
            return libvirt.call(client ->
                    client.with(disk.vm(), domain -> domain.getJobInfo().getType() == 0)
                                    .orElse(false)
                            && client.withHandle(disk.vm(), domain -> domain.setWriteThreshold(disk.target(), 1))
                                    .orElse(false));
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * The number and position of each queue that has requests in flight. Empty unless the disk is on virtio and qemu is
     * 7.2 or newer. libvirt has no call for this, and marks the domain as tainted by a monitor command.
     */
    Optional<Set<String>> busyQueues(Device disk) throws IOException {
        JsonObject device = JsonObject.of("path", "/machine/peripheral/" + disk.virtio() + "/virtio-backend");
        Optional<JsonObject> status =
                disk.virtio().isEmpty() ? Optional.empty() : ask(disk, "x-query-virtio-status", device);
        // To report a queue of a vhost device, qemu stops it.
        if (status.isEmpty()
                || status.get().containsKey("vhost-dev")
                || status.get().getBoolean("vhost-started", false)) {
            return Optional.empty();
        }
        Set<String> busy = new HashSet<>();
        for (int number = 0; number < status.get().getInteger("num-vqs", 0); number++) {
            Optional<JsonObject> queue =
                    ask(disk, "x-query-virtio-queue-status", device.copy().put("queue", number));
            if (queue.isPresent() && queue.get().getLong("inuse", 0L) > 0) {
                busy.add(number + "@" + queue.get().getValue("used-idx"));
            }
        }
        return Optional.of(busy);
    }

    /** Empty if qemu refuses. */
    private Optional<JsonObject> ask(Device disk, String query, JsonObject arguments) throws IOException {
        String command = JsonObject.of("execute", query, "arguments", arguments).encode();
        return libvirt.call(client -> client.withHandle(disk.vm(), domain -> domain.askMonitor(command)))
                .flatMap(answer -> answer)
                .map(answer -> new JsonObject(answer).getJsonObject("return"));
    }

    @Override
    public void close() {
        libvirt.disconnect();
    }
}
