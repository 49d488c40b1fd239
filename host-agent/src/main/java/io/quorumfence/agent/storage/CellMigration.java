package io.quorumfence.agent.storage;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.StorageSpec;
import io.quorumfence.model.Beat;
import io.quorumfence.model.HostId;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.StorageList;
import io.quorumfence.wire.Entry;
import io.quorumfence.wire.HeaderCodec;
import io.quorumfence.wire.HeaderRead;
import io.quorumfence.wire.Layout;
import io.quorumfence.wire.MacKeys;
import io.quorumfence.wire.StorageBlocks;
import io.quorumfence.wire.StorageHeader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Takes the storages of a cell to format 2, one after the other, while its agents and VMs run. Everything is looked at
 * before anything is changed. Blocks with the storages.
 */
public final class CellMigration {
    /** Longer than a worker waits between two attempts to open its storage. */
    private static final Duration REOPEN = Duration.ofSeconds(5);

    private static final long WORKER_END_MS = 2_000;

    private final CellConfig cell;
    private final MacKeys keys;
    private final Consumer<String> report;
    private final WorkerOpening.Pause pause;

    private record Site(StorageSpec storage, StorageLink link, ByteBuffer pair, StorageHeader header) {
        boolean isDone() {
            return header.beforeMigration().layout().format() > 1;
        }
    }

    private record LastBeat(Beat beat, boolean speaksFormat2) {}

    /** @param report takes one line for each storage */
    public CellMigration(CellConfig cell, MacKeys keys, Consumer<String> report) {
        this(cell, keys, report, span -> Thread.sleep(span.toMillis()));
    }

    CellMigration(CellConfig cell, MacKeys keys, Consumer<String> report, WorkerOpening.Pause pause) {
        this.cell = cell;
        this.keys = keys;
        this.report = report;
        this.pause = pause;
    }

    /**
     * @param sizes gives the format 2 sizes for a storage of this format 1 layout
     * @param run directory for the lock that keeps two runs apart on one host
     * @throws StorageInitException in one line, which says whether anything was changed
     */
    public void migrate(UnaryOperator<Layout> sizes, Path natives, Path run)
            throws StorageInitException, InterruptedException {
        List<StorageLink> links = new ArrayList<>();
        try {
            for (StorageSpec storage : cell.storages()) {
                Path lock = run.resolve("migrate-" + storage.id() + ".lock");
                links.add(StorageLink.open(
                        natives.resolve("qf-lane"), lock, storage, List.of(StorageLink.OPERATOR), System::nanoTime));
            }
            migrate(sizes, links);
        } catch (WorkerGoneException e) {
            throw new StorageInitException(e.line() + StorageFormatter.UNCHANGED);
        } finally {
            for (StorageLink link : links) {
                link.close();
                link.awaitEnd(WORKER_END_MS);
            }
        }
    }

    /** @param links to the cell's storages, in their order */
    void migrate(UnaryOperator<Layout> sizes, List<StorageLink> links)
            throws StorageInitException, WorkerGoneException, InterruptedException {
        List<Site> sites = new ArrayList<>();
        for (StorageSpec storage : cell.storages()) {
            sites.add(visit(storage, links.get(sites.size())));
        }
        refuseOldAgents(sites);
        for (Site site : sites) {
            if (!site.isDone()) {
                requireRoom(site, target(site, sizes));
            }
        }
        // One that an interrupted run left unusable comes first, so that two are never out at once.
        sites.sort(Comparator.comparing(site -> site.header.ready()));
        boolean anyOut = false;
        for (Site site : sites) {
            if (anyOut && !site.isDone()) {
                pause.await(REOPEN.plus(cell.deadlines().suspect()));
            }
            migrate(site, sizes);
            anyOut |= !site.isDone();
        }
    }

    private void migrate(Site site, UnaryOperator<Layout> sizes) throws StorageInitException, InterruptedException {
        StorageMigration migration = new StorageMigration(cell, keys, site.link, site.pair);
        try {
            if (site.isDone()) {
                // An interrupted run may have torn one copy.
                migration.writeHeader(site.header);
                report.accept("storage " + site.storage.id() + ": already has format 2");
                return;
            }
            Layout target = target(site, sizes);
            new StorageFile(site.storage).lengthen(target.size());
            migration.run(site.header, target, pause);
            report.accept("storage " + site.storage.id() + ": migrated to format 2, room for " + target.capacity()
                    + " hosts and " + target.beatVms() + " VMs on each, " + target.size() + " bytes");
        } catch (StorageInitException | WorkerGoneException e) {
            throw problem(site.storage, e.getMessage() + "; run 'qf-agent record migrate' again");
        }
    }

    private static Layout target(Site site, UnaryOperator<Layout> sizes) {
        Layout old = site.header.beforeMigration().layout();
        return sizes.apply(old).from(old.size());
    }

    private static void requireRoom(Site site, Layout target) throws StorageInitException, WorkerGoneException {
        Layout old = site.header.beforeMigration().layout();
        if (!target.covers(old)) {
            throw problem(
                    site.storage,
                    "it has more room now, as with " + InitPlan.options(old) + StorageFormatter.UNCHANGED);
        }
        new StorageFile(site.storage).requireRoom(target, site.link);
    }

    private Site visit(StorageSpec storage, StorageLink link) throws StorageInitException, WorkerGoneException {
        WorkerReply reply = link.run(WorkerOp.read(Layout.header()));
        if (!reply.ok()) {
            throw problem(storage, reply.text() + StorageFormatter.UNCHANGED);
        }
        HeaderRead read = new HeaderCodec(keys).open(reply.reads().get(0));
        if (!(read instanceof HeaderRead.Found found)) {
            throw problem(storage, WorkerHeaders.whyNone(read) + StorageFormatter.UNCHANGED);
        }
        Optional<String> unfit = found.header()
                .beforeMigration()
                .whyUnfit(cell.cell(), storage.id(), cell.members().size());
        if (unfit.isPresent()) {
            throw problem(storage, unfit.get() + StorageFormatter.UNCHANGED);
        }
        return new Site(storage, link, reply.reads().get(0), found.header());
    }

    /** An old agent would lose its storages. Its last beat on any of them shows what a member runs. */
    private void refuseOldAgents(List<Site> sites) throws StorageInitException, WorkerGoneException {
        if (sites.stream().allMatch(Site::isDone)) {
            return;
        }
        CellRecord record = newestRecord(sites);
        Map<HostId, LastBeat> last = new TreeMap<>();
        for (Site site : sites) {
            StorageBlocks blocks = new StorageBlocks(keys, site.header.beforeMigration());
            for (HostId member : record.members()) {
                int host = record.members().indexOf(member);
                ByteBuffer pair = site.link
                        .read(blocks.layout().beat(host))
                        .orElseThrow(() -> problem(site.storage, "cannot be read" + StorageFormatter.UNCHANGED));
                Entry<Beat> entry = blocks.openBeat(host, member, pair);
                // A beat that was copied to a migrated storage has passed this check.
                boolean speaks = site.isDone() || blocks.speaksFormat2(entry, pair);
                entry.slot()
                        .value()
                        .ifPresent(beat -> last.merge(member, new LastBeat(beat, speaks), CellMigration::newer));
            }
        }
        List<HostId> old = last.values().stream()
                .filter(beat -> !beat.speaksFormat2)
                .map(beat -> beat.beat.host())
                .filter(host -> !record.standing(host).equals("removed"))
                .toList();
        if (!old.isEmpty()) {
            throw new StorageInitException("hosts " + old + " last ran an agent that cannot read format 2; upgrade and"
                    + " start their agents, or remove them from the cell" + StorageFormatter.UNCHANGED);
        }
    }

    private static LastBeat newer(LastBeat a, LastBeat b) {
        return b.beat.isNewerThan(a.beat) || (!a.beat.isNewerThan(b.beat) && b.speaksFormat2) ? b : a;
    }

    private CellRecord newestRecord(List<Site> sites) throws StorageInitException, WorkerGoneException {
        List<StorageSurvey> surveys = new ArrayList<>();
        for (Site site : sites) {
            surveys.add(StorageSurvey.of(site.link, site.storage, keys, cell.hosts(), Long.MAX_VALUE));
        }
        return StorageSurvey.newestBallots(surveys).values().stream()
                .map(BallotBlock::decided)
                .max(Comparator.comparingLong(CellRecord::version))
                .filter(record ->
                        record.leads(cell.hosts()) && StorageList.of(record).isOpenOn(cell.storageIds()))
                .orElseThrow(() -> new StorageInitException("the storages hold no record with the members and storages"
                        + " of this agent.yaml" + StorageFormatter.UNCHANGED));
    }

    private static StorageInitException problem(StorageSpec storage, String what) {
        return new StorageInitException("storage " + storage.id() + ": " + storage.path() + ": " + what);
    }
}
