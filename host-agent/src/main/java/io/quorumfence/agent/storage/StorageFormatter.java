package io.quorumfence.agent.storage;

import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.Claim;
import io.quorumfence.quorum.Quorum;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.wire.BlockWrite;
import io.quorumfence.wire.HeaderCodec;
import io.quorumfence.wire.HeaderRead;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.MacKeys;
import io.quorumfence.wire.StorageBlocks;
import io.quorumfence.wire.StorageHeader;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Formats quorum storages: an operator's act, in a process of its own, while this host's agent is stopped. Everything
 * is looked at before anything is changed. A storage that joins a cell with a history gets what the others know, so
 * that no accepted ballot and no mail is forgotten; nothing else may put a storage back into a quorum (rule 19). Blocks
 * with the storages.
 */
public final class StorageFormatter {
    /** Numbers left out above the highest that was found: agents elsewhere may have drawn a few since. */
    static final long NUMBER_GAP = 1000;

    private static final long WORKER_END_MS = 2_000;
    static final String UNCHANGED = "; nothing was changed";

    private final InitPlan plan;
    private final MacKeys keys;
    private final Path natives;
    private final Path run;
    private final Consumer<String> report;
    private final HeaderCodec headers;
    private final WorkerOpening.Pause pause;

    /**
     * @param natives directory of the native programs
     * @param run directory for the workers' locks: that of the agent, so that both never work at once
     * @param report takes one line for everything that was done
     */
    public StorageFormatter(InitPlan plan, MacKeys keys, Path natives, Path run, Consumer<String> report) {
        this(plan, keys, natives, run, report, span -> Thread.sleep(span.toMillis()));
    }

    StorageFormatter(
            InitPlan plan, MacKeys keys, Path natives, Path run, Consumer<String> report, WorkerOpening.Pause pause) {
        this.pause = pause;
        this.plan = plan;
        this.keys = keys;
        this.natives = natives;
        this.run = run;
        this.report = report;
        headers = new HeaderCodec(keys);
    }

    /** One configured storage: its worker, and what was found there or why nothing could be read. */
    private record Site(
            StorageSpec storage,
            StorageLink worker,
            @Nullable StorageSurvey survey,
            String problem) {
        StorageSurvey found() throws StorageInitException {
            if (survey == null) {
                throw new StorageInitException("storage " + storage.id() + ": " + problem + UNCHANGED);
            }
            return survey;
        }
    }

    /** @throws StorageInitException when a storage may not or cannot be formatted; the message says what was changed */
    public void format() throws StorageInitException, InterruptedException {
        List<Site> sites = new ArrayList<>();
        try {
            for (StorageSpec storage : plan.config().storages()) {
                sites.add(visit(storage));
            }
            format(sites);
        } catch (WorkerGoneException e) {
            throw new StorageInitException(e.line());
        } finally {
            sites.forEach(site -> site.worker.close());
            for (Site site : sites) {
                // Whoever comes next, an agent or a second run, is to find the lock free.
                site.worker.awaitEnd(WORKER_END_MS);
            }
        }
    }

    private boolean isChosen(Site site) {
        return plan.chosen().contains(site.storage.id());
    }

    private Site visit(StorageSpec storage) throws StorageInitException, WorkerGoneException {
        if (plan.chosen().contains(storage.id())) {
            new StorageFile(storage).create();
        }
        StorageLink worker =
                WorkerScope.of(plan.config(), storage, keys, natives, run).linkOfOperator();
        try {
            return new Site(storage, worker, survey(worker, storage), "");
        } catch (StorageInitException e) {
            return new Site(storage, worker, null, e.line());
        } catch (WorkerGoneException e) {
            String hint = e.isHeldByPredecessor() ? "; stop the agent of this host first" : "";
            return new Site(storage, worker, null, e.line() + hint);
        }
    }

    private StorageSurvey survey(StorageLink worker, StorageSpec storage)
            throws StorageInitException, WorkerGoneException {
        return StorageSurvey.of(worker, storage, keys, plan.config().hosts(), new StorageFile(storage).size());
    }

    private void format(List<Site> sites) throws StorageInitException, WorkerGoneException, InterruptedException {
        List<Site> chosen = sites.stream().filter(this::isChosen).toList();
        List<Site> others = sites.stream().filter(site -> !isChosen(site)).toList();
        boolean inUse = false;
        for (Site site : chosen) {
            refuseUnlessFree(site.found());
            inUse |= site.found().isReady();
        }
        boolean lives = judgeOthers(others);
        if (lives) {
            refuseLessRoom(others);
            refuseOpenClaims(
                    others.stream()
                            .flatMap(site -> Stream.ofNullable(site.survey))
                            .toList(),
                    UNCHANGED);
            awaitQuiet(sites);
        }
        refuseHalfACell(chosen, others, lives);
        InitNumbers numbers = numbers(chosen, others);
        for (Site site : chosen) {
            new StorageFile(site.storage).requireRoom(plan.layout(), site.worker);
        }
        for (Site site : chosen) {
            new StorageFile(site.storage).lengthen(plan.layout().size());
            // From here on no agent begins another write there: each looks at the header first.
            run(site, headers.seal(header(site, numbers, false)));
        }
        if (inUse) {
            pause.await(plan.config().flight());
        }
        InitContent content = lives ? takenOver(others) : InitContent.ofNewCell(plan.config(), numbers.first());
        for (Site site : chosen) {
            write(site, content, numbers);
        }
        if (inUse && !lives) {
            report.accept("a new cell begins and knows no VM of the old one: reboot each host before you start a VM");
        }
    }

    private void refuseUnlessFree(StorageSurvey survey) throws StorageInitException {
        Optional<String> why = whyNotFree(survey);
        if (why.isPresent() && !plan.forceErase()) {
            throw new StorageInitException("storage " + survey.storage().id() + ": "
                    + survey.storage().path() + ": " + why.get() + UNCHANGED
                    + "; --force-erase formats it anyway, and destroys its data");
        }
    }

    private static Optional<String> whyNotFree(StorageSurvey survey) {
        if (survey.isReady()) {
            return survey.found()
                    .map(header -> "is in use: storage " + header.storage() + " of cell " + header.cell()
                            + ", initialised at " + header.created() + " (init epoch " + header.initEpoch() + ")");
        }
        if (survey.found().isPresent()) {
            return Optional.empty();
        }
        return survey.header() instanceof HeaderRead.Blank
                ? Optional.empty()
                : Optional.of(WorkerHeaders.whyNone(survey.header()));
    }

    /**
     * Whether the storages that are not formatted now hold a cell that has decided something; refuses when that cannot
     * be known, for the new blocks must not forget anything.
     */
    private boolean judgeOthers(List<Site> others) throws StorageInitException {
        boolean lives = false;
        boolean unformatted = false;
        for (Site site : others) {
            StorageSurvey survey = site.survey;
            String why = survey == null ? site.problem : whyUnknown(survey);
            if (survey == null || !why.isEmpty()) {
                throw new StorageInitException("storage " + site.storage.id() + " is configured, not chosen, and cannot"
                        + " be read: " + why + UNCHANGED + "; make it readable or choose it too");
            }
            lives |= survey.isReady() && survey.hasLived();
            unformatted |= !survey.isReady();
        }
        int storages = plan.config().storages().size();
        if (lives && others.size() < Quorum.blocking(storages)) {
            throw new StorageInitException(
                    "the cell exists on the other storages, and a decision may be stored on the chosen "
                            + "ones alone; choose at most " + (storages - Quorum.blocking(storages)) + " of " + storages
                            + ", or all to begin a new cell" + UNCHANGED);
        }
        if (lives && unformatted) {
            throw new StorageInitException(
                    "the cell exists on only some of the other storages; choose the uninitialised ones "
                            + "one after the other, the newest last" + UNCHANGED);
        }
        return lives;
    }

    /** A cell that lived on the chosen storages begins anew on all or on none: each tells hosts what they belong to. */
    private static void refuseHalfACell(List<Site> chosen, List<Site> others, boolean lives)
            throws StorageInitException {
        boolean lived = false;
        for (Site site : chosen) {
            lived |= site.found().isReady() && site.found().hasLived();
        }
        if (lived && !lives && !others.isEmpty()) {
            throw new StorageInitException(
                    "the cell exists only on the chosen storages; choose all to begin a new cell" + UNCHANGED);
        }
    }

    /** The smallest block bounds the record: one that came back smaller would refuse what fits elsewhere. */
    private void refuseLessRoom(List<Site> others) throws StorageInitException {
        for (Site site : others) {
            Layout there = site.found().found().orElseThrow().layout();
            if (!plan.layout().covers(there)) {
                throw new StorageInitException(
                        "the other storages have more room; add " + InitPlan.options(there) + UNCHANGED);
            }
        }
    }

    private String whyUnknown(StorageSurvey survey) {
        if (survey.header() instanceof HeaderRead.Blank) {
            return "";
        }
        Optional<StorageHeader> header = survey.found();
        if (header.isEmpty()) {
            return WorkerHeaders.whyNone(survey.header());
        }
        if (survey.torn() > 0) {
            return survey.torn() + " of its blocks are unreadable";
        }
        if (survey.foundOldBy().isPresent()) {
            return OldMark.cameBackOld(survey.foundOldBy().get());
        }
        return header.get()
                .at(true)
                .whyUnfit(
                        plan.config().cell(),
                        survey.storage().id(),
                        plan.config().members().size())
                .orElse("");
    }

    /** A living cell may lend its votes to nobody but us while they are copied (decision 0020). */
    private void awaitQuiet(List<Site> sites) throws StorageInitException, WorkerGoneException, InterruptedException {
        QuietCell cell = new QuietCell(plan.config(), keys);
        for (Site site : sites) {
            if (site.found().isReady()) {
                cell.look(site.storage, site.worker, site.found().found().orElseThrow());
            }
        }
        report.accept("checking for " + cell.watch().toSeconds() + " s that no agent writes");
        pause.await(cell.watch());
        cell.lookAgain();
    }

    private void raiseFence(List<Site> others) throws StorageInitException, WorkerGoneException {
        List<StorageSurvey> surveys = new ArrayList<>();
        for (Site site : others) {
            surveys.add(survey(site.worker, site.storage));
        }
        int self = plan.config().indexOf(plan.config().host());
        Optional<BallotBlock> block = BallotFence.block(StorageSurvey.newestBallots(surveys), self);
        BallotFence fence = new BallotFence(plan.config(), keys);
        for (Site site : others) {
            if (block.isPresent()) {
                fence.write(site.storage, site.worker, site.found().found().orElseThrow(), block.get());
            }
        }
    }

    private InitContent takenOver(List<Site> others) throws StorageInitException, WorkerGoneException {
        raiseFence(others);
        List<StorageSurvey> now = new ArrayList<>();
        for (Site site : others) {
            StorageSurvey survey = survey(site.worker, site.storage);
            if (!survey.isReady() || survey.torn() > 0 || survey.foundOldBy().isPresent()) {
                throw new StorageInitException("storage " + site.storage.id() + " changed meanwhile and cannot be taken"
                        + " over; the chosen ones are not initialised, run storage-init again");
            }
            now.add(survey);
        }
        refuseOpenClaims(now, "; the chosen storages are not initialised, run it again");
        return InitContent.ofLivingCell(plan.config(), now);
    }

    /** Mail has no ballot that could stop a claimer who is between its two halves (decision 0020). */
    private static void refuseOpenClaims(List<StorageSurvey> surveys, String so) throws StorageInitException {
        Optional<Claim> open = StorageSurvey.openClaim(surveys);
        if (open.isPresent()) {
            throw new StorageInitException("fence claim " + open.get().token() + " by host "
                    + open.get().claimer() + " on host " + open.get().suspect()
                    + " is open: let the agents finish it, then stop them" + so);
        }
    }

    /**
     * @param first where tokens and permit ids begin
     * @param init the init epoch of the chosen storages
     * @param cell the init epoch with which the cell began
     */
    private record InitNumbers(long first, long init, long cell) {}

    /** A cell that begins anew numbers above its past, also on a later storage, so no token repeats (rule 19). */
    private InitNumbers numbers(List<Site> chosen, List<Site> others) throws StorageInitException {
        long first = 1;
        long init = plan.nowMs();
        for (Site site : chosen) {
            if (site.found().found().isPresent()) {
                first = Math.max(first, site.found().nextNumber() + NUMBER_GAP);
                init = Math.max(init, site.found().found().get().initEpoch() + 1);
            }
        }
        long cell = 0;
        for (Site site : others) {
            Optional<StorageHeader> there = site.found().found();
            cell = Math.max(cell, there.map(StorageHeader::cellEpoch).orElse(0L));
            first = Math.max(first, there.map(StorageHeader::firstNumber).orElse(1L));
        }
        init = Math.max(init, cell);
        return new InitNumbers(first, init, cell == 0 ? init : cell);
    }

    private StorageHeader header(Site site, InitNumbers numbers, boolean ready) {
        return new StorageHeader(
                plan.config().cell(),
                site.storage.id(),
                numbers.init(),
                numbers.cell(),
                plan.layout(),
                Instant.ofEpochMilli(plan.nowMs()),
                numbers.first(),
                ready);
    }

    private void write(Site site, InitContent content, InitNumbers numbers)
            throws StorageInitException, WorkerGoneException {
        StorageHeader header = header(site, numbers, true);
        BulkWriter blocks = new BulkWriter(site.worker, Optional.empty());
        content.blocks(new StorageBlocks(keys, header), blocks);
        Optional<String> failure = blocks.finish();
        if (failure.isPresent()) {
            throw unwritten(site, failure.get());
        }
        String warning = run(site, headers.seal(header));
        report.accept("storage " + site.storage.id() + ": " + site.storage.path() + ": initialised for cell "
                + header.cell() + ", " + plan.config().members().size() + " hosts (room for "
                + plan.layout().capacity() + "), " + plan.layout().size() + " bytes, init epoch "
                + header.initEpoch()
                + (content.isTakenOver() ? ", record taken over from the other storages" : ", record version 1")
                + (warning.isEmpty() ? "" : "; " + warning));
    }

    /** Returns what the worker remarks though it went well, such as a storage without direct I/O. */
    private static String run(Site site, List<BlockWrite> writes) throws StorageInitException, WorkerGoneException {
        WorkerReply reply = site.worker.run(new WorkerOp(writes, List.of()));
        if (!reply.ok()) {
            throw unwritten(site, reply.text());
        }
        return reply.text();
    }

    private static StorageInitException unwritten(Site site, String why) {
        return new StorageInitException("storage " + site.storage.id() + ": " + site.storage.path() + ": " + why
                + "; it is not initialised, run storage-init again");
    }
}
