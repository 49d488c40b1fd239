package io.quorumfence.coordinator.protocol.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.protocol.Requests;
import io.quorumfence.coordinator.protocol.Stopping;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.JacksonCodec;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ApiWriterTest {
    private static final Map<Class<?>, Object> VALUES = Map.of(
            String.class,
            "ä \"x\"",
            Boolean.class,
            true,
            Integer.class,
            1,
            long.class,
            2L,
            List.class,
            List.of("a"),
            Map.class,
            Map.of());

    @Test
    void writesEveryRequestAsJacksonsBindingDoes() throws ReflectiveOperationException {
        List<Class<?>> types = Stream.concat(
                        Stream.of(Requests.class.getClasses()),
                        Stream.of(Stopping.TimedRequest.class, Stopping.PlainRequest.class))
                .toList();
        for (Class<?> type : types) {
            Class<?>[] parts = Stream.of(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .toArray(Class<?>[]::new);
            Record request = (Record) type.getConstructor(parts)
                    .newInstance(Stream.of(parts).map(VALUES::get).toArray());

            assertThat(VALUES).containsKeys(parts);
            assertThat(new JacksonCodec().toString(ApiWriter.body(request))).isEqualTo(ApiJson.text(request));
        }
    }

    @Test
    void leavesNullFieldsOut() {
        assertThat(ApiWriter.body(new Requests.Hold("1m", "me", null)))
                .isEqualTo(JsonObject.of("for", "1m", "by", "me"));
    }
}
