package io.holdfast.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.holdfast.api.State;
import java.io.IOException;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Writes values as the native API spells them: times in RFC 3339, constants as in {@link #name}, and no null fields. Thread-safe. */
public final class ApiJson {

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .defaultPropertyInclusion(JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, null))
            .addModule(new SimpleModule().addSerializer(Instant.class, ToStringSerializer.instance)
                    .addSerializer(Enum.class, new ConstantSerializer()))
            .build();

    private ApiJson() {
    }

    public static byte[] bytes(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot write " + value.getClass().getName() + " as JSON", e);
        }
    }

    public static ObjectNode tree(Record value) {
        return MAPPER.valueToTree(value);
    }

    /** States are in upper case, and all other constants in lower case. */
    public static String name(Enum<?> constant) {
        return constant instanceof State ? constant.name() : constant.name().toLowerCase(Locale.ROOT);
    }

    /** Null for 0, which stands for no time. */
    public static @Nullable Instant time(long wallMillis) {
        return wallMillis == 0 ? null : Instant.ofEpochMilli(wallMillis);
    }

    private static final class ConstantSerializer extends JsonSerializer<Object> {

        @Override
        public void serialize(Object constant, JsonGenerator to, SerializerProvider provider) throws IOException {
            to.writeString(name((Enum<?>) constant));
        }
    }
}
