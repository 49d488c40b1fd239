package io.quorumfence.model.message;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Why something was not done. A code is in exactly one of the enums, whichever program refuses with it. */
public sealed interface RefusalCode extends Message
        permits StartRefusal, HostRefusal, CellRefusal, RecoveryRefusal, ApiRefusal {

    static List<RefusalCode> all() {
        return Stream.<RefusalCode[]>of(
                        StartRefusal.values(),
                        HostRefusal.values(),
                        CellRefusal.values(),
                        RecoveryRefusal.values(),
                        ApiRefusal.values())
                .flatMap(Stream::of)
                .toList();
    }

    /** Empty for a code that this release does not know, such as one from a newer agent. */
    static Optional<RefusalCode> of(String code) {
        return all().stream().filter(refusal -> refusal.is(code)).findFirst();
    }
}
