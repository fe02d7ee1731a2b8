package io.holdfast.client.internal.payload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.beans.ConstructorProperties;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
/** Classes as Lombok generates them read the payloads of an earlier release. */
class ChangedBeansTest {

    public static class Line {
        public int price;
        public int quantity = 1;

        public final List<String> tags = new ArrayList<>();

        public Line() {
        }

        @ConstructorProperties({"price", "quantity"})
        public Line(int price, int quantity) {
            this.price = price;
            this.quantity = quantity;
        }

        public void setQuantity(int quantity) {
            this.quantity = quantity;
        }
    }

    @JsonIgnoreProperties(ignoreUnknown = true)
    public static final class Fee {
        @JsonAlias("price")
        private final int cost;

        public Fee(int cost) {
            this.cost = cost;
        }

        public int getCost() {
            return cost;
        }
    }

    public static class Charge {
        public int cost;

        @JsonIgnore
        public int getAmount() {
            return cost;
        }

        public int getPrice() {
            return cost;
        }
    }

    @Test
    void aRenamedFieldWhoseGetterRemainsIsRefused() {
        assertThatThrownBy(() -> Payloads.read(json("{'price':30}"), Payloads.type(Charge.class)))
                .hasMessageContaining("lacks the field cost");
        assertThatThrownBy(() -> Payloads.read(json("{'amount':30}"), Payloads.type(Charge.class)))
                .hasMessageContaining("lacks the field cost");
    }

    public static class Total {
        public @Nullable BigDecimal amount;

        @JsonIgnore
        public int getPrice() {
            return Objects.requireNonNull(amount).intValue();
        }
    }

    @Test
    void aGetterThatMissesItsStoredValueIsRefused() {
        assertThatThrownBy(() -> Payloads.read(json("{'price':30}"), Payloads.type(Total.class)))
                .hasMessageContaining("/price");
    }

    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void aNewFieldKeepsItsInitialValue() {
        assertThat(Payloads.read(json("{'price':30}"), Payloads.type(Line.class))).usingRecursiveComparison()
                .isEqualTo(new Line(30, 1));
    }

    @Test
    void aFinalFieldIsReadByItsAlias() {
        assertThat(Payloads.read(json("{'price':30}"), Payloads.type(Fee.class))).usingRecursiveComparison()
                .isEqualTo(new Fee(30));
    }

    @Test
    void anAliasThatDoesNotMatchIsRefused() {
        assertThatThrownBy(() -> Payloads.read(json("{'amount':30}"), Payloads.type(Fee.class)))
                .hasMessageContaining("[amount]");
    }

    @Test
    void aParameterThatMovedIntoTheBeanIsRefused() {
        assertThatThrownBy(() -> MissingFields.requireNotNested(json("{'quantity':2,'line':{'price':30}}"),
                Payloads.type(Line.class)))
                .hasMessageContaining("different signature");
    }
}
