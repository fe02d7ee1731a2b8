package io.holdfast.client.internal.payload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RenamedFieldsTest {

    record Posting(String account, long amount) {}

    record PreparedPosting(String account, @JsonAlias("cents") long amount, long fee) {}

    private static Object read(String json, Class<?> type) {
        return String.valueOf(Payloads.read(json.getBytes(StandardCharsets.UTF_8), Payloads.type(type)));
    }

    @Test
    void aRenamedAmountIsNotReadAsZero() {
        assertThatThrownBy(() -> read("{\"account\":\"a\",\"cents\":10}", Posting.class))
                .hasStackTraceContaining("lacks the field amount");
    }

    @Test
    void addedFieldsAndAliasesAreAccepted() {
        assertThat(read("{\"account\":\"a\",\"amount\":0,\"fee\":1}", Posting.class)).asString().contains("amount=0");
        assertThat(read("{\"account\":\"a\",\"cents\":10,\"note\":\"b\"}", PreparedPosting.class)).asString()
                .contains("amount=10");
    }

    record Refund(String account, boolean isExpress, BigDecimal amount) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Order(String item, String coupon) {}

    @JsonIgnoreProperties("note")
    record Transfer(long amount, String channel) {}

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            account   | {"payee":"a","isExpress":true,"amount":1}
            isExpress | {"account":"a","isUrgent":true,"amount":1}
            amount    | {"account":"a","isExpress":true,"total":1}""")
    void neitherIsAnyOtherValueReadAsAbsent(String field, String json) {
        assertThatThrownBy(() -> read(json, Refund.class)).hasStackTraceContaining("lacks the field " + field);
    }

    @Test
    void anOmittedNullAnotherTypeAndADeclaredRemovalAreAccepted() {
        assertThat(read("{\"item\":\"tea\",\"channel\":\"web\"}", Order.class)).asString().contains("item=tea");
        assertThat(read("{\"account\":\"a\",\"isExpress\":true,\"note\":\"b\"}", Refund.class)).asString()
                .contains("amount=null");
        assertThat(read("{\"amount\":1,\"note\":\"b\"}", Transfer.class)).asString().contains("amount=1");
    }

    record Payment(long amount, @JsonAlias("unit") String currency, int quantity) {
        Payment {
            currency = Objects.requireNonNullElse(currency, "EUR");
            quantity = Math.max(quantity, 1);
        }
    }

    @Test
    void aDefaultHidesNoRenaming() {
        assertThatThrownBy(() -> read("{\"amount\":1,\"code\":\"USD\",\"quantity\":1}", Payment.class))
                .hasStackTraceContaining("lacks the field currency");
        assertThatThrownBy(() -> read("{\"amount\":1,\"currency\":\"USD\",\"qty\":5}", Payment.class))
                .hasStackTraceContaining("lacks the field quantity");
        assertThat(read("{\"amount\":1,\"unit\":\"USD\"}", Payment.class)).asString().contains("currency=USD");
    }
}
