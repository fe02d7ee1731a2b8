package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class RenamedFieldsTest {

    record Posting(String account, long amount) {}

    record PreparedPosting(String account, @JsonAlias("cents") long amount, long fee) {}

    private static Object read(String json, Class<?> type) {
        return String.valueOf(Payloads.read(json.getBytes(StandardCharsets.UTF_8), Payloads.type(type)));
    }

    @Test
    void aRenamedAmountIsNotReadAsZero() {
        assertThatThrownBy(() -> read("{\"account\":\"a\",\"cents\":10}", Posting.class))
                .hasStackTraceContaining("lacks the number amount");
    }

    @Test
    void addedFieldsAndAliasesAreAccepted() {
        assertThat(read("{\"account\":\"a\",\"amount\":0,\"fee\":1}", Posting.class)).asString().contains("amount=0");
        assertThat(read("{\"account\":\"a\",\"cents\":10,\"note\":\"b\"}", PreparedPosting.class)).asString()
                .contains("amount=10");
    }
}
