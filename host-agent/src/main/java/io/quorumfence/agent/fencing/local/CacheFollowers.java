package io.quorumfence.agent.fencing.local;

import io.quorumfence.agent.host.Program;
import io.quorumfence.agent.host.Threads;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmSeen;
import io.quorumfence.model.VmTraits;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a <i>follower</i> process beside each qemu that writes through the page cache, against late writes. The
 * follower outlives the agent, and flushes the disks however the VM ends. Until then its note keeps the VM listed, so
 * that no other host starts it (decision 0193).
 */
public final class CacheFollowers {
    private static final Logger LOG = LoggerFactory.getLogger(CacheFollowers.class);
    private static final Pattern READER = Pattern.compile("reader=(\\d+)\n");

    private final VmStopperSpec helper;
    private final ThreadPoolExecutor starts = Threads.serial("cache-followers", 1);
    private Map<VmId, VmTraits> traits = Map.of();
    private String failure = "";

    public CacheFollowers(VmStopperSpec helper) {
        this.helper = helper;
        starts.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardOldestPolicy());
    }

    /** Takes each observation of the VM watch, on that one thread. Returns at once. */
    public void see(Observation observation) {
        if (observation instanceof LocalObservation.VmsDescribed described) {
            traits = described.vms();
        } else if (observation instanceof LocalObservation.VmsListed listed) {
            List<String> cached = listed.vms().stream()
                    .filter(this::needsFollower)
                    .map(seen -> seen.vm() + "." + seen.pid() + "." + seen.startTicks())
                    .toList();
            if (!cached.isEmpty()) {
                starts.execute(() -> follow(cached));
            }
        }
    }

    private boolean needsFollower(VmSeen seen) {
        return seen.pid() > 0
                && !seen.state().equals("exiting")
                && Optional.ofNullable(traits.get(seen.vm()))
                        .filter(VmTraits::isCached)
                        .isPresent();
    }

    private void follow(List<String> processes) {
        List<String> missing =
                processes.stream().filter(process -> !isFollowed(process)).toList();
        if (missing.isEmpty()) {
            return;
        }
        List<String> command = new ArrayList<>(helper.command());
        command.add("--follow");
        command.addAll(missing);
        String now;
        try {
            now = Program.isolated(command)
                    .sparingDescendants()
                    .finish("", Duration.ofSeconds(30))
                    .err()
                    .strip();
        } catch (IOException e) {
            now = String.valueOf(e.getMessage());
        }
        if (!now.isEmpty() && !now.equals(failure)) {
            LOG.error("The cached disks of a VM would not be flushed after a crash: {}", now);
        }
        failure = now;
    }

    private boolean isFollowed(String process) {
        try {
            Matcher reader = READER.matcher(Files.readString(helper.run().resolve("late/" + process + ".cached")));
            return reader.matches() && Files.exists(Path.of("/proc", reader.group(1), "exe"));
        } catch (IOException noNote) {
            return false;
        }
    }
}
