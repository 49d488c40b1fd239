package io.quorumfence.agent.journal;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.quorumfence.model.Claim;
import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.FencingMethod;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Proof;
import io.quorumfence.model.ProofLevel;
import io.quorumfence.record.Ballot;
import io.quorumfence.record.BallotBlock;
import io.quorumfence.record.CellRecord;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** One value of every record of a sealed interface, whatever is added to it. */
final class Samples {
    private static final UUID ID = UUID.fromString("0a1b2c3d-0000-4000-8000-00000000000e");

    private Samples() {}

    static Stream<Object> ofAll(Class<?> sealed) {
        return Arrays.stream(sealed.getPermittedSubclasses())
                .flatMap(type -> type.isRecord() ? Stream.of(of(type)) : ofAll(type));
    }

    static Object of(Type generic) {
        JavaType type = TypeFactory.defaultInstance().constructType(generic);
        Class<?> raw = type.getRawClass();
        if (raw == Claim.class) {
            return claim();
        }
        if (raw == BallotBlock.class) {
            CellRecord record = (CellRecord) of(CellRecord.class);
            return new BallotBlock(record, new Ballot(3, 1), new Ballot(2, 0), Optional.of(record));
        }
        if (raw == Optional.class) {
            return Optional.of(of(type.containedType(0)));
        }
        if (raw == List.class) {
            return List.of(of(type.containedType(0)));
        }
        if (raw == Set.class) {
            return Set.of(of(type.containedType(0)));
        }
        if (raw == Map.class) {
            return Map.of(of(type.containedType(0)), of(type.containedType(1)));
        }
        if (raw.isRecord()) {
            return record(raw, type);
        }
        if (raw.isEnum()) {
            return raw.getEnumConstants()[raw.getEnumConstants().length - 1];
        }
        if (raw.isInterface()) {
            return of(raw.getPermittedSubclasses()[0]);
        }
        return plain(raw);
    }

    private static Object plain(Class<?> raw) {
        if (raw == long.class || raw == Long.class) {
            return Long.MAX_VALUE - 1;
        }
        if (raw == int.class || raw == Integer.class) {
            return 3;
        }
        if (raw == boolean.class) {
            return true;
        }
        if (raw == UUID.class) {
            return ID;
        }
        if (raw == Duration.class) {
            return Duration.ofMillis(1500);
        }
        return "h-\"1\"";
    }

    private static Object record(Class<?> raw, JavaType type) {
        List<Object> values = new ArrayList<>();
        List<Class<?>> types = new ArrayList<>();
        for (RecordComponent component : raw.getRecordComponents()) {
            boolean isName = component.getName().equals("value") && component.getType() == String.class;
            values.add(
                    isName
                            ? "h-1"
                            : of(TypeFactory.defaultInstance()
                                    .resolveMemberType(component.getGenericType(), type.getBindings())));
            types.add(component.getType());
        }
        try {
            return raw.getConstructor(types.toArray(Class<?>[]::new)).newInstance(values.toArray());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("no sample of " + raw, e);
        }
    }

    private static Claim claim() {
        return new Claim(
                new FenceToken(7),
                new HostId("h2"),
                new Incarnation(3, ID),
                new HostId("h1"),
                new Incarnation(4, ID),
                ClaimStage.PROVEN,
                Optional.of(new Proof(FencingMethod.SIBLING_SSH, ProofLevel.VMS_GONE, "evidence")));
    }
}
