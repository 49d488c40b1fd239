package io.quorumfence.agent.fencing.local;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.cause.Causes;
import io.quorumfence.config.CellConfig;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import io.quorumfence.model.command.LocalCommand.LiftBarrier;
import io.quorumfence.model.command.LocalCommand.StoreBarrier;
import io.quorumfence.model.command.LocalCommand.StoreCleared;
import io.quorumfence.model.command.LocalCommand.StoreIncarnation;
import io.quorumfence.model.command.LocalCommand.StorePromises;
import io.quorumfence.model.command.LocalCommand.StoreRecord;
import io.quorumfence.model.command.LocalCommand.StoreSpent;
import io.quorumfence.model.observation.EffectObservation.BarrierStored;
import io.quorumfence.model.observation.EffectObservation.PromiseStored;
import io.quorumfence.model.observation.EffectObservation.RecordStored;
import io.quorumfence.model.observation.Observation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.wire.RecordImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's state that must outlive its process and never the kernel's boot: incarnation, promises, start barriers.
 * Commands return at once; they are carried out in their order on one thread, and their observations come from it.
 * Each may be repeated.
 */
public final class TmpfsState implements AutoCloseable {
    static final String INCARNATION = "incarnation";
    static final String TERMS = "terms";
    static final String PROMISES = "promises";
    static final String RECORD = "record";
    /** Directory with one file for each VM that the hook let start on an operator's override. */
    public static final String GLASS = "hook-let";

    /** The ended incarnation that was found to have no VM or start left. */
    static final String CLEARED = "cleared";
    /** Directory with one file a VM, named by its UUID: a start hook needs no parser to see its barrier. */
    static final String BARRIERS = "barriers";
    /** Written by the fence helper: no VM at all starts while it stands. */
    static final String FENCE_BARRIER = "barrier";

    static final String SPENT = "spent";

    private static final Pattern SPENT_LINE = Pattern.compile("below=([0-9]{1,18})\n");
    private static final Logger LOG = LoggerFactory.getLogger(TmpfsState.class);
    private static final int QUEUE_MAX = 1000;

    private final TmpfsFiles files;
    private final UUID bootId;
    private final Consumer<Observation> sink;
    private final ExecutorService worker;
    private volatile Optional<Incarnation> incarnation = Optional.empty();
    /** The newest incarnation while the file tells of an older one; belongs to the worker. */
    private Optional<StoreIncarnation> unkept = Optional.empty();

    private TmpfsState(TmpfsFiles files, UUID bootId, Consumer<Observation> sink) {
        this.files = files;
        this.bootId = bootId;
        this.sink = sink;
        this.worker = Threads.resident("tmpfs-state", QUEUE_MAX);
    }

    /**
     * Opens the run directory, made if it is missing.
     *
     * @throws IOException one clear line, when it cannot be had or is not on a tmpfs: the agent must not start
     */
    public static TmpfsState open(Path run, UUID bootId, Consumer<Observation> sink) throws IOException {
        TmpfsFiles files = TmpfsFiles.in(run);
        Files.createDirectories(
                files.path(BARRIERS),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        return new TmpfsState(files, bootId, sink);
    }

    /** Reads what earlier agents of this boot left. To be called before any command. */
    public StoredBootFacts load(KeeperWords words) {
        StoredBootFacts facts = new BootFactsReader(files, bootId).read(words);
        incarnation = facts.life().map(StoredBootFacts.StoredIncarnation::incarnation);
        facts.life().ifPresent(this::putRight);
        return facts;
    }

    /** The fence helper reads the file, and the keeper's page may have known better. A lost list of promises stays. */
    private void putRight(StoredBootFacts.StoredIncarnation known) {
        String text = StateText.ofIncarnation(known.incarnation(), known.joined());
        isStored(() -> {
            if (!files.read(INCARNATION).equals(Optional.of(text))) {
                files.write(INCARNATION, text);
            }
        });
    }

    /**
     * The configuration to go on with: while the stored incarnation is promised an end, under the terms it promised.
     * What is answered is stored for the next process, so this is called once, before anything goes out.
     *
     * @throws IOException when it cannot be stored: the next process would not know what was promised
     */
    public CellConfig holdTerms(CellConfig configured, KeeperWords words) throws IOException {
        CellConfig held = configured;
        try {
            Optional<IncarnationTerms> stored = files.read(TERMS).map(IncarnationTerms::read);
            if (isEndPromised(words) && stored.isPresent()) {
                held = stored.get().in(configured);
            }
        } catch (IllegalArgumentException e) {
            LOG.error("the stored terms of this incarnation cannot be read; using the configured ones");
        }
        if (!IncarnationTerms.of(held).equals(IncarnationTerms.of(configured))) {
            LOG.warn(
                    "this host is armed with other settings ({}) than agent.yaml has; they apply until no"
                            + " protected VM is left here and the agent is restarted",
                    IncarnationTerms.of(held).text().strip());
        }
        String text = IncarnationTerms.of(held).text();
        if (!files.read(TERMS).equals(Optional.of(text))) { // a restart must not need room
            files.write(TERMS, text);
        }
        return held;
    }

    /** Whether siblings may count on an end of the stored incarnation; unknown counts as promised. */
    private boolean isEndPromised(KeeperWords words) {
        return incarnation.isPresent()
                && (words.counter() != incarnation.get().counter() || words.expiryNs() != LocalCommand.NO_EXPIRY);
    }

    public void storeIncarnation(StoreIncarnation command) {
        submit(() -> writeIncarnation(command), stored -> {});
    }

    public void storeCleared(StoreCleared command) {
        submit(() -> files.write(CLEARED, StateText.ofCleared(command.counter())), stored -> {});
    }

    /** Tells qf-fence-helper which fence claims were given up, so that late SSH fencing under them kills nothing. */
    public void storeSpent(StoreSpent command) {
        submit(() -> files.write(SPENT, "below=" + Math.max(command.below(), spentBelow()) + "\n"), stored -> {});
    }

    /** What an earlier process of this boot left; its record may have shown claims that are forgotten by now. */
    private long spentBelow() throws IOException {
        Matcher line = SPENT_LINE.matcher(files.read(SPENT).orElse(""));
        return line.matches() ? Long.parseLong(line.group(1)) : 0;
    }

    /** Answered by PromiseStored. */
    public void storePromises(StorePromises command) {
        submit(
                () -> files.write(PROMISES, StateText.ofPromises(bootId, command.promises())),
                stored -> sink.accept(new PromiseStored(command.newest(), stored)));
    }

    /** Answered by BarrierStored. */
    public void storeBarrier(StoreBarrier command) {
        submit(
                () -> {
                    files.write(barrier(command.vm()), "barrier\n");
                    // What root let start here before may run elsewhere from now on.
                    Files.deleteIfExists(files.path(GLASS).resolve(command.vm().toString()));
                },
                stored -> sink.accept(new BarrierStored(command.vm(), stored)));
    }

    /** Revokes the unused break-glass overrides: this incarnation has ended, so their VMs may soon run elsewhere. */
    public void endGlass() {
        submit(this::deleteGlass, ended -> {});
    }

    private void deleteGlass() throws IOException {
        Path words = files.path(GLASS);
        if (!Files.isDirectory(words)) {
            return;
        }
        try (Stream<Path> all = Files.list(words)) {
            for (Path word : all.toList()) {
                if (!word.getFileName().toString().contains(".")) { // what was used is still to be told
                    Files.deleteIfExists(word);
                }
            }
        }
    }

    /** The newest applied record, for a restarted agent of this boot (rule 16). Answered by RecordStored. */
    public void storeRecord(StoreRecord command) {
        submit(
                () -> writeRecord(command),
                stored -> sink.accept(recordStored(command, stored, stored || !Files.exists(files.path(RECORD)))),
                // An older one lies there, or waits among all that is still to be stored.
                () -> sink.accept(recordStored(command, false, false)));
    }

    /** A successor would go on from the older record where that is not gone. */
    private static RecordStored recordStored(StoreRecord command, boolean stored, boolean isOlderGone) {
        CellRecord record = command.record();
        return new RecordStored(record.version(), isOlderGone ? record.epoch() : 0, stored);
    }

    private void writeRecord(StoreRecord command) throws IOException {
        try {
            files.write(RECORD, RecordImage.write(command.record(), bootId));
        } catch (IOException | RuntimeException e) {
            // Without a record a successor reads the cell's; from an older one it would act.
            Files.deleteIfExists(files.path(RECORD));
            throw e;
        }
    }

    /** The record an earlier agent of this boot applied last, if it is there and whole. */
    public Optional<CellRecord> loadRecord() {
        try {
            return files.read(RECORD).flatMap(text -> RecordImage.read(text, bootId));
        } catch (IOException e) {
            LOG.warn("the stored record cannot be read: {}", e.getMessage());
            return Optional.empty();
        }
    }

    public void liftBarrier(LiftBarrier command) {
        submit(() -> Files.deleteIfExists(files.path(barrier(command.vm()))), stored -> {});
    }

    @Override
    public void close() {
        worker.shutdown();
    }

    private void writeIncarnation(StoreIncarnation command) throws IOException {
        unkept = Optional.of(command);
        // The list of promises before the incarnation: an incarnation without a list then means that the list is lost.
        if (!Files.exists(files.path(PROMISES))) {
            files.write(PROMISES, StateText.ofPromises(bootId, List.of()));
        }
        files.write(INCARNATION, StateText.ofIncarnation(command.life(), command.joined()));
        incarnation = Optional.of(command.life());
        unkept = Optional.empty();
    }

    private static String barrier(VmId vm) {
        return BARRIERS + "/" + vm;
    }

    private void submit(Store store, Consumer<Boolean> answer) {
        submit(store, answer, () -> answer.accept(false));
    }

    /** @param untried the answer where so much waits that this is not even tried */
    private void submit(Store store, Consumer<Boolean> answer, Runnable untried) {
        try {
            worker.execute(() -> {
                // A record that finds no room is stored again each beat, and this goes with it.
                unkept.ifPresent(newest -> isStored(() -> writeIncarnation(newest)));
                answer.accept(isStored(store));
            });
        } catch (RejectedExecutionException e) {
            LOG.error("state on tmpfs not stored: {} stores are waiting", QUEUE_MAX);
            untried.run();
        }
    }

    private static boolean isStored(Store store) {
        try {
            store.run();
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.error("state on tmpfs not stored: {}", Causes.of(e));
            return false;
        }
    }

    /** One store. */
    @FunctionalInterface
    private interface Store {
        void run() throws IOException;
    }
}
