package io.holdfast.migration.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonCodecTest {

    record Sample(String id, List<String> names) {}

    /** Journal keys are hashes of these texts. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"9007199254740993 | 9007199254740993", "1.10 | 1.10", "1e3 | 1E+3",
            "123456789012345678901234567890 | 123456789012345678901234567890", "true | true",
            "0.1234567890123456789012 | 0.1234567890123456789012", "{\"oid\":[7,\"a\"]} | {oid=[7, a]}",
            "\"r1\" | r1"})
    void idsKeepTheirExactText(String json, String text) throws IOException {
        assertThat(JsonCodec.read("{\"id\":" + json + "}", Sample.class).id()).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"unknown\":1}", "{\"id\":null,\"names\":null}"})
    void missingValuesAreEmpty(String json) throws IOException {
        assertThat(JsonCodec.read(json, Sample.class)).isEqualTo(new Sample("", List.of()));
    }

    /** An empty response from a proxy must not be mistaken for an unknown gid. */
    @ParameterizedTest
    @ValueSource(strings = {"", "null", "[]", "<html>"})
    void onlyObjectsAreAccepted(String text) {
        assertThatThrownBy(() -> JsonCodec.read(text, Sample.class)).isInstanceOf(IOException.class);
    }
}
