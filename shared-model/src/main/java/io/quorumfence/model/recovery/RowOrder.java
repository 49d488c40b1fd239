package io.quorumfence.model.recovery;

import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Orders concurrent edits of a row by their content, so that replicas of all releases keep the same one. Pure.
 *
 * <p>First comes the text that {@code toString} gave in release 0.5, because older replicas compare that. The lists of
 * fields here must therefore never change. Of rows that are equal in that, the one with more {@link UnknownFields}
 * wins, so a row that an older agent has passed on without them never replaces the whole one.
 */
final class RowOrder {
    static final Comparator<Object> BY_CONTENT = Comparator.comparing(
            RowOrder::new,
            Comparator.<RowOrder, String>comparing(row -> row.released)
                    .thenComparingInt(row -> row.later.length())
                    .thenComparing(row -> row.later.toString()));

    private final StringBuilder later = new StringBuilder();
    private final String released;

    private RowOrder(Object row) {
        released = text(row);
    }

    private String text(@Nullable Object value) {
        if (value instanceof List<?> list) {
            StringJoiner items = new StringJoiner(", ", "[", "]");
            list.forEach(item -> items.add(text(item)));
            return items.toString();
        } else if (value instanceof UnknownFields unknown) {
            return filled("", unknown);
        } else if (value instanceof VmEntry it) {
            return filled(
                    "VmEntry[vm=?, run=?, edit=?, at=?, state=?, profile=?, crashes=?, failures=?, machine=?]",
                    it.unknown(),
                    it.vm(),
                    it.run(),
                    it.edit(),
                    it.at(),
                    it.state(),
                    it.profile(),
                    it.crashes(),
                    it.failures(),
                    it.machine());
        } else if (value instanceof StoredVm.Copy it) {
            return filled(
                    "Copy[run=?, version=?, revision=?, presence=?, profile=?, machine=?, firmware=?,"
                            + " supersedes=?]",
                    it.unknown(),
                    it.run(),
                    it.version(),
                    it.revision(),
                    it.presence(),
                    it.profile(),
                    it.machine(),
                    it.firmware(),
                    it.supersedes());
        } else if (value instanceof Catalog.Drain it) {
            String form = "Drain[host=?, revision=?, drained=?, by=?, why=?]";
            return filled(form, it.unknown(), it.host(), it.revision(), it.drained(), it.by(), it.why());
        } else if (value instanceof VmOrigin it) {
            String form = "VmOrigin[vm=?, revision=?, from=?, to=?, homes=?]";
            return filled(form, it.unknown(), it.vm(), it.revision(), it.from(), it.to(), it.homes());
        }
        return inner(value);
    }

    private String inner(@Nullable Object value) {
        if (value instanceof VmProfile it) {
            return filled(
                    "VmProfile[name=?, memoryMiB=?, needs=?, policy=?, bestEffort=?, pinned=?, startsAtBoot=?,"
                            + " warnings=?]",
                    it.unknown(),
                    it.name(),
                    it.memoryMiB(),
                    it.needs(),
                    it.policy(),
                    it.bestEffort(),
                    CatalogCodec.pinned(it),
                    it.startsAtBoot(),
                    CatalogCodec.warnings(it));
        } else if (value instanceof Machine it) {
            return filled(
                    "Machine[home=?, stored=?, parts=?, hasFirmwareState=?, hasSnapshots=?, hold=?,"
                            + " overlaysIgnored=?, leftovers=?]",
                    it.unknown().with("failsTrial", it.failsTrial()),
                    it.home(),
                    it.stored(),
                    it.parts(),
                    it.hasFirmwareState(),
                    it.hasSnapshots(),
                    it.hold(),
                    it.overlaysIgnored(),
                    it.leftovers());
        } else if (value instanceof Part it) {
            return filled("Part[need=?, use=?, ids=?]", it.unknown(), it.need(), it.use(), CatalogCodec.ids(it));
        } else if (value instanceof VmFailure it) {
            String form = "VmFailure[host=?, kind=?, count=?, reason=?]";
            return filled(form, it.unknown(), it.host(), it.kind(), it.count(), it.reason());
        }
        return String.valueOf(value);
    }

    private String filled(String form, UnknownFields unknown, @Nullable Object... values) {
        unknown.json().forEach((name, json) -> later.append(name.length() + " " + name + json + " "));
        later.append('\n');
        String[] between = form.split("\\?", -1);
        StringBuilder text = new StringBuilder(between[0]);
        for (int i = 0; i < values.length; i++) {
            text.append(text(values[i])).append(between[i + 1]);
        }
        return text.toString();
    }
}
