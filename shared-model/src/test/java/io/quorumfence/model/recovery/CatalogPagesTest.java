package io.quorumfence.model.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CatalogPagesTest {
    private static final HostId H1 = new HostId("h1");
    private static final int DELETED = 3 * Catalog.PAGE_ROWS;

    private final Catalog source = new Catalog();
    private final Catalog reader = new Catalog();

    private static VmId vm(int number) {
        return new VmId(new UUID(0, number));
    }

    /** As an agent before 0.6 publishes it, without a lifetime. */
    private static VmEntry publish(Catalog to, int number, VmEntry.State state) {
        VmEntry entry = VmEntry.first(vm(number), new VmEntry.Location(H1, new UUID(0, 1), 1), VmProfile.plain("v", 1))
                .ended(state)
                .numbered(number, 0);
        to.merge(entry);
        to.merge(new Catalog.Sync(
                List.of(new Catalog.Change(entry.vm(), number, 0, H1)),
                List.of(new Catalog.Progress(H1, number)),
                List.of()));
        return entry;
    }

    private void deleteMany() {
        IntStream.rangeClosed(1, DELETED).forEach(number -> publish(source, number, VmEntry.State.STOPPED));
    }

    private List<Catalog.Page> readAll(long from) {
        List<Catalog.Page> pages = new ArrayList<>(List.of(source.page(from)));
        while (pages.get(pages.size() - 1).changes().isPartial()) {
            pages.add(source.page(pages.get(pages.size() - 1).next()));
        }
        pages.forEach(page -> reader.merge(page.changes()));
        return pages;
    }

    @Test
    void aRunningVmComesFirstAndProgressLast() {
        deleteMany();
        VmEntry running = publish(source, DELETED + 1, VmEntry.State.RUNNING);

        reader.merge(source.page(0).changes());
        assertThat(reader.wanted()).containsExactly(running);
        assertThat(reader.reached(H1)).isZero();

        assertThat(readAll(0)).hasSize(4).allMatch(page -> page.changes().vms().size() <= Catalog.PAGE_ROWS + 1);
        assertThat(reader.since(0)).isEqualTo(source.since(0));
    }

    @Test
    void theLastPageHasProgressFromBeforeTheFirst() {
        source.merge(new Catalog.Sync(List.of(), List.of(new Catalog.Progress(new HostId("h2"), 7)), List.of()));
        deleteMany();
        readAll(0);
        assertThat(reader.reached(new HostId("h2"))).isEqualTo(7);
    }

    @Test
    void aVmThatChangesBetweenPagesIsNotMissed() {
        deleteMany();
        Catalog.Page first = source.page(0);
        reader.merge(first.changes());
        source.merge(source.vm(vm(1)).orElseThrow().numbered(DELETED + 1, 0));
        source.merge(source.vm(vm(DELETED)).orElseThrow().numbered(DELETED + 2, 0));
        readAll(first.next());
        assertThat(reader.since(0)).isEqualTo(source.since(0));
    }

    @Test
    void aForgottenVmOfAnOlderAgentEndsWhereverItTurnsUp() {
        publish(reader, 1, VmEntry.State.RUNNING);
        deleteMany();
        source.tombstones().forget(10, vm -> false);
        assertThat(source.knows(vm(1))).as("its readers get time").isTrue();
        source.tombstones().forget(10, vm(2)::equals);
        assertThat(source.since(0).vms()).hasSize(11);

        source.merge(reader.since(0));
        assertThat(source.isDeleted(vm(1))).isTrue();
        source.tombstones().forget(5, vm -> false);
        source.tombstones().forget(5, vm -> false);
        assertThat(source.knows(vm(1))).isFalse();

        readAll(0);
        assertThat(reader.isDeleted(vm(1))).isTrue();
    }
}
