package io.quorumfence.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class PatchProperties {
    private static final int ROOM = 1 << 20;

    /** An alphabet of few letters makes many windows equal. */
    @Property(tries = 200)
    void aPatchGivesItsTargetAndGrowsWithTheEditsOnly(@ForAll long seed) {
        Random random = new Random(seed);
        int letters = random.nextBoolean() ? 256 : 1 + random.nextInt(3);
        byte[] base = new byte[random.nextInt(5000)];
        for (int at = 0; at < base.length; at++) {
            base[at] = (byte) random.nextInt(letters);
        }
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        int edits = random.nextInt(6);
        for (int edit = 0; edit < edits; edit++) {
            int from = random.nextInt(base.length + 1);
            target.write(base, from, random.nextInt(base.length - from + 1));
            target.write(random.nextInt());
        }
        Patch index = new Patch(base);
        byte[] patch = index.to(target.toByteArray(), ROOM).orElseThrow();
        assertThat(Patch.apply(patch, base, ROOM)).isEqualTo(target.toByteArray());
        assertThat(index.to(target.toByteArray(), patch.length - 1)).isEmpty();
        if (letters == 256) {
            assertThat(patch.length).isLessThanOrEqualTo(40 * edits);
        }
    }

    @Property(tries = 500)
    void anyBytesAreAppliedWithinTheRoomOrRefused(@ForAll byte[] patch) {
        try {
            assertThat(Patch.apply(patch, new byte[100], 300).length).isLessThanOrEqualTo(300 + patch.length);
        } catch (MalformedException e) {
            assertThat(e).hasMessageMatching("payload ends early|number out of .*|a patch reaches beyond .*");
        }
    }
}
