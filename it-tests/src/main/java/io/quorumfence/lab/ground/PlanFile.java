package io.quorumfence.lab.ground;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** A lab's plan in its directory, for commands that work on a lab that another process started. */
final class PlanFile {
    private static final String NAME = "plan.json";
    private static final ObjectMapper JSON = new ObjectMapper()
            .registerModule(new SimpleModule()
                    .addSerializer(Duration.class, ToStringSerializer.instance)
                    .addDeserializer(Duration.class, new JsonDeserializer<>() {
                        @Override
                        public Duration deserialize(JsonParser in, DeserializationContext context) throws IOException {
                            return Duration.parse(in.getText());
                        }
                    }));

    private PlanFile() {}

    static void write(Path labDir, LabPlan plan) throws IOException {
        JSON.writeValue(labDir.resolve(NAME).toFile(), plan);
    }

    static LabPlan read(Path labDir) {
        try {
            return JSON.readValue(labDir.resolve(NAME).toFile(), LabPlan.class);
        } catch (IOException e) {
            throw new LabException("cannot read " + labDir.resolve(NAME) + "; is the lab still starting?", e);
        }
    }
}
