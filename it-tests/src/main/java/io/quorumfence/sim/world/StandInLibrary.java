package io.quorumfence.sim.world;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Pointer;
import java.io.File;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The C functions behind {@link StandInCore}. JNA never releases a class that it has bound, nor that class's loader. So
 * the mutants of Java code share this class, which is public for their class loaders.
 */
public final class StandInLibrary {
    static {
        Native.register(
                StandInLibrary.class, NativeLibrary.getInstance(library().toString()));
    }

    private StandInLibrary() {}

    private static Path library() {
        URL mutated = StandInLibrary.class.getClassLoader().getResource(StandInCore.LIBRARY);
        if (mutated != null) {
            return Path.of(mutated.getPath());
        }
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            for (Path above = Path.of(entry).toAbsolutePath(); above != null; above = above.getParent()) {
                Path built = above.resolve("host-agent/target/native").resolve(StandInCore.LIBRARY);
                if (Files.exists(built)) {
                    return built;
                }
            }
        }
        throw new IllegalStateException(StandInCore.LIBRARY + " is missing: build host-agent first");
    }

    public static native long stand_in_size();

    public static native void stand_in_brief(Pointer state, byte[] text, long length);

    public static native long stand_in_copy_brief(Pointer state, byte[] to);

    public static native void stand_in_step(
            Pointer state, long[] view, long peer, byte[] datagram, long length, long[] orders, byte[] answer);

    public static native long stand_in_request(Pointer state, long peer, byte[] to);
}
