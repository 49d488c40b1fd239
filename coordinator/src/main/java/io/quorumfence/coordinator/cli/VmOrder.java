package io.quorumfence.coordinator.cli;

import io.quorumfence.coordinator.protocol.VmCondition;
import io.quorumfence.coordinator.protocol.VmListing;
import io.quorumfence.model.message.ApiRefusal;
import io.quorumfence.model.message.Phrases;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The base of the commands that start, stop or move VMs. It finds all VMs before it asks for anything, and then sends
 * one request for each, side by side. The coordinator decides in which order they are carried out.
 */
abstract class VmOrder extends Subcommand.InCell {
    /** A script may name a VM a moment after {@code virsh define}, before the catalog has it. */
    private static final Duration NEW_VM = Duration.ofSeconds(3);

    /**
     * One VM of the command.
     *
     * @param word what the API gets
     * @param name what messages say
     * @param host the destination, if the command names one
     */
    record Target(String word, String name, @Nullable String host) {}

    /** What has come of the order for one VM, unless it has failed. */
    record Result(int exit, JsonObject json, List<String> lines) {}

    /** Gives the order for one VM, and waits for it. Throws a {@link CliFault} if it fails. Any thread. */
    interface Order {
        Result give(Target vm, Wait wait) throws InterruptedException;
    }

    String path(Target vm, String below) {
        return inCell("/v1/vms/" + Text.encoded(vm.word) + below);
    }

    /**
     * Returns the exit code.
     *
     * @param takesHost whether the last word may be a destination
     * @param waitNs how long to wait for this number of VMs
     */
    int carryOut(List<String> words, boolean takesHost, IntToLongFunction waitNs, Order order)
            throws InterruptedException {
        String last = words.get(words.size() - 1);
        String host = takesHost && words.size() > 1 && isHost(last) ? last : null;
        List<String> vms = host == null ? words : words.subList(0, words.size() - 1);
        long limitNs = waitNs.applyAsLong(vms.size());
        if (vms.size() > 1) {
            List<Target> targets = resolve(vms, host, takesHost);
            return all(targets, order, () -> new Wait(qf, limitNs, targets.size()));
        }
        Result result = order.give(new Target(vms.get(0), vms.get(0), host), new Wait(qf, limitNs));
        Text.print(qf, result.json, result.lines);
        return result.exit;
    }

    private boolean isHost(String word) {
        CoordinatorClient.Answer answer = qf.client().look(inCell("/v1/hosts/" + Text.encoded(word)));
        return !Set.of(400, 404).contains(answer.status()) && answer.ok().status() == 200;
    }

    private List<Target> resolve(List<String> words, @Nullable String host, boolean takesHost)
            throws InterruptedException {
        KnownVms known = new Wait(qf, Long.MAX_VALUE)
                .until(NEW_VM, () -> {
                    KnownVms now = KnownVms.of(new VmListing(some(conditions(true), cell)), cell);
                    return new Wait.Look<>(now, unknown(words, now).isEmpty(), true, List.of());
                })
                .value();
        List<String> unknown = unknown(words, known);
        if (takesHost && host == null && unknown.equals(List.of(quoted(words.get(words.size() - 1))))) {
            throw nothingDone(ApiRefusal.UNKNOWN_HOST, "no VM or host is named " + unknown.get(0));
        }
        if (!unknown.isEmpty()) {
            throw nothingDone(ApiRefusal.UNKNOWN_VM, "no VM is named " + String.join(" or ", unknown));
        }
        if (host != null && !known.find(host).isEmpty()) {
            throw nothingDone(ApiRefusal.BAD_REQUEST, quoted(host) + " names a VM and a host; give the VM's UUID");
        }
        Map<String, Target> targets = new LinkedHashMap<>();
        for (String word : words) {
            List<String> found = known.find(word).stream().map(VmCondition::vm).toList();
            if (found.size() > 1) {
                throw nothingDone(
                        ApiRefusal.BAD_REQUEST,
                        "several VMs are named " + quoted(word) + "; use one of " + String.join(", ", found));
            }
            targets.putIfAbsent(
                    found.get(0),
                    new Target(found.get(0), known.find(word).get(0).name(), host));
        }
        return List.copyOf(targets.values());
    }

    private static List<String> unknown(List<String> words, KnownVms known) {
        return words.stream()
                .filter(word -> known.find(word).isEmpty())
                .map(VmOrder::quoted)
                .toList();
    }

    private static String quoted(String word) {
        return "'" + word + "'";
    }

    private static CliFault nothingDone(ApiRefusal code, String why) {
        return new CliFault(Exit.USAGE, code.code(), code.code() + ": " + why + ". Nothing was changed");
    }

    /** Each VM has a thread, because one may have to wait for any other. */
    private int all(List<Target> targets, Order order, Supplier<Wait> waits) {
        ExecutorService threads = Executors.newCachedThreadPool();
        List<CompletableFuture<Result>> begun = targets.stream()
                .map(vm -> CompletableFuture.supplyAsync(() -> one(vm, order, waits.get()), threads))
                .toList();
        threads.shutdown();
        return summarise(targets, begun.stream().map(CompletableFuture::join).toList());
    }

    /** A failure outranks a VM that is still under way. */
    private int summarise(List<Target> targets, List<Result> results) {
        List<String> failed = new ArrayList<>();
        List<JsonObject> rows = new ArrayList<>();
        for (int i = 0; i < targets.size(); i++) {
            Target vm = targets.get(i);
            Result result = results.get(i);
            rows.add(JsonObject.of("vm", vm.word, "name", vm.name, "exitCode", result.exit)
                    .mergeIn(result.json));
            if (hasFailed(result.exit)) {
                failed.add(vm.name);
            }
        }
        int exit = results.stream()
                .map(Result::exit)
                .max(Comparator.comparing(VmOrder::hasFailed).thenComparing(Comparator.naturalOrder()))
                .orElseThrow();
        long open = results.stream().filter(one -> one.exit == Exit.PENDING).count();
        JsonObject json =
                JsonObject.of("changed", rows.stream().anyMatch(row -> row.getBoolean("changed", false)), "vms", rows);
        String summary = (targets.size() - failed.size() - open) + " of " + Phrases.count(targets.size(), "VM")
                + " done" + (open == 0 ? "" : ", " + open + " under way")
                + (failed.isEmpty() ? "" : ", " + failed.size() + " failed: " + Phrases.list(failed));
        if (!failed.isEmpty()) {
            json.put("error", new CliFault(exit, summary).json());
        }
        Text.print(qf, json, List.of(summary));
        return exit;
    }

    private static boolean hasFailed(int exit) {
        return exit != Exit.OK && exit != Exit.PENDING;
    }

    /** People get each outcome as soon as it is known. */
    private Result one(Target vm, Order order, Wait wait) {
        try {
            Result result = order.give(vm, wait);
            if (!qf.wantsJson()) {
                Text.print(qf, result.json, result.lines);
            }
            return result;
        } catch (InterruptedException | RuntimeException e) {
            CliFault fault = Qf.faultOf(e);
            String line = String.valueOf(fault.getMessage());
            String about = Text.printable("VM " + vm.name);
            qf.err().println("qf: " + (line.contains(about) ? "" : about + ": ") + line);
            return new Result(fault.exit(), JsonObject.of("error", fault.json()), List.of());
        }
    }
}
