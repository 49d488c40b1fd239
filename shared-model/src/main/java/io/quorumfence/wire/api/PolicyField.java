package io.quorumfence.wire.api;

import io.quorumfence.model.recovery.PolicyOption;
import io.quorumfence.model.recovery.VmPolicy;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A component of {@link VmPolicy}, as libvirt metadata and the command line offer it. Any thread.
 *
 * @param type {@code Boolean}, {@code Integer}, {@code String}, or {@code List} for a list of words
 */
public record PolicyField(String name, Class<?> type, PolicyOption option) {
    public static final List<PolicyField> ALL = Stream.of(VmPolicy.class.getRecordComponents())
            .map(part -> new PolicyField(part.getName(), part.getType(), part.getAnnotation(PolicyOption.class)))
            .toList();

    /** {@code max-restarts} for {@code maxRestarts}. */
    public String dashedName() {
        return name.replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
    }
}
