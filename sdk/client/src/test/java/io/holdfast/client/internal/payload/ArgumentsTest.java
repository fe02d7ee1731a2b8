package io.holdfast.client.internal.payload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Arguments reach the parameter that the caller has meant, or are refused. */
class ArgumentsTest {

    record Transfer(String from, String to, long cents) {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    static class Order {
        public String note = "";
        public long cents;
        public List<Order> parts = new ArrayList<>();
    }

    static class Receipt {
        public long number;
    }

    static class Fluent {
        private long cents;

        long cents() {
            return cents;
        }
    }

    record Node(@JsonAlias("child") @Nullable Node next, long weight, long height) {}

    interface Signatures {
        void transfer(String from, String to, long cents);
        void reordered(String to, long cents, String from);
        void asRecord(Transfer transfer);
        void order(Order order);
        void orderWithNote(Order order, String note);
        void receipt(Receipt receipt);
        void fluent(List<Fluent> all);
        void node(Node node);
        void mixed(BigDecimal price, double zero, @Nullable String none, Optional<Long> id, Map<String, List<Long>> map,
                boolean flag, String... texts);
    }

    private static Method method(String name) {
        return Stream.of(Signatures.class.getMethods()).filter(one -> one.getName().equals(name)).findFirst()
                .orElseThrow();
    }

    private static String write(String method, @Nullable Object... arguments) {
        return new String(Arguments.snapshot(method(method), Arguments.asInput(arguments)).json(), UTF_8);
    }

    private static List<@Nullable Object> read(String method, String json) {
        return Arrays.asList(
                Arguments.read(method(method), json.replace('\'', '"').getBytes(UTF_8), Arguments.Reader.LATER));
    }

    @Test
    void severalArgumentsHaveTheFormatOfARecord() {
        assertThat(write("transfer", "ann", "bob", 5L)).isEqualTo("{\"from\":\"ann\",\"to\":\"bob\",\"cents\":5}")
                .isEqualTo(write("asRecord", new Transfer("ann", "bob", 5)));
    }

    @Test
    void argumentsAreMatchedByName() {
        assertThat(read("reordered", write("transfer", "ann", "bob", 5L))).containsExactly("bob", 5L, "ann");
        assertThat(read("transfer", " {\n'cents' : 5 ,\r\n'to':\t'bob' , 'from' : null } "))
                .containsExactly(null, "bob", 5L);
    }

    @Test
    void valuesArriveExactly() {
        @Nullable
        Object[] values = {new BigDecimal("12345678901234567890.10"), -0.0, null, Optional.of(1L),
                Map.of("茶".repeat(50_000 / 4), List.of(1L)), true, new String[]{"\"},\\", "😀".repeat(40_000)}};
        assertThat(read("mixed", write("mixed", values)).toArray()).isEqualTo(values);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "'ann'", "['ann','bob',5]", "{'from':'ann','to':'bob'}",
            "{'from':'ann','to':'bob','euros':5}", "{'from':'ann','to':'bob','cents':5,'currency':'JPY'}"})
    void aPayloadOfAnotherSignatureIsRefused(String json) {
        assertThatThrownBy(() -> read("transfer", json)).hasMessageContaining("has the parameters [from, to, cents]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "''", "1.5", "{}", "1,'cents':2"})
    void anUnusableArgumentIsNamed(String cents) {
        assertThatThrownBy(() -> read("transfer", "{'from':'ann','to':'bob','cents':" + cents + "}"))
                .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("cents");
    }

    @Test
    void oneParameterAndTwoAreNotConfused() {
        assertThatThrownBy(() -> read("orderWithNote", write("order", new Order())))
                .hasMessageContaining("different signature");
        assertThatThrownBy(() -> read("order", write("orderWithNote", new Order(), "gift")))
                .hasMessageContaining("different signature");
    }

    @Test
    void anAliasIsNotMistakenForAParameter() {
        assertThat(read("node", "{'weight':1,'child':{'weight':2,'height':3}}"))
                .containsExactly(new Node(new Node(null, 2, 3), 1, 0));
    }

    @Test
    void aBeanIsNotLeftEmpty() {
        assertThatThrownBy(() -> read("receipt", "{'item':'tea'}")).hasMessageContaining("has none of them");
        assertThatThrownBy(() -> read("fluent", "[{'cents':5}]")).hasMessageContaining("Fluent.cents cannot be set");
    }

    @Test
    void aFieldWithoutAccessorsIsNamed() {
        Fluent fluent = new Fluent();
        fluent.cents = 5;
        assertThatThrownBy(() -> write("fluent", List.of(fluent))).hasMessageContaining("[0].cents is lost");
    }

    @Test
    void aCycleIsNamed() {
        Order order = new Order();
        order.parts.add(order);
        assertThatThrownBy(() -> write("orderWithNote", order, "")).hasMessageContainingAll(
                "parameter order of orderWithNote", "Order.parts[0] refers to an object that contains it");
    }

    @Test
    void aCollectionThatCannotBeLoadedIsNamed() {
        Order order = new Order();
        order.parts = new AbstractList<>() {
            @Override
            public Order get(int index) {
                throw new IllegalStateException("no session");
            }

            @Override
            public int size() {
                return 1;
            }
        };
        assertThatThrownBy(() -> write("order", order)).hasMessageContainingAll("Order.parts", "no session");
    }
}
