package io.quorumfence.coordinator.cell.core;

import io.quorumfence.model.VmId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a VM's UUID as libvirt writes it, or without dashes as ZStack does. */
public final class VmUuid {
    private static final Pattern FORM =
            Pattern.compile("(X{8})(-?)(X{4})\\2(X{4})\\2(X{4})\\2(X{12})".replace("X", "[0-9a-fA-F]"));

    private VmUuid() {}

    /** Empty unless all 32 digits are there: Java's parser would pad a short UUID into another VM's. */
    public static Optional<VmId> parse(String text) {
        Matcher digits = FORM.matcher(text);
        return digits.matches() ? Optional.of(VmId.of(digits.replaceFirst("$1-$3-$4-$5-$6"))) : Optional.empty();
    }
}
