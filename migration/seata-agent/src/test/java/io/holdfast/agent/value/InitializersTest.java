package io.holdfast.agent.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class InitializersTest {

    record Line(String sku, DayOfWeek day) {}

    static final class Cart {
        final List<Line> lines = new ArrayList<>();
        final transient Logger log = Logger.getGlobal();
        public int version = 1;
        boolean isOpen = true;
        long total;

        void setOpen(boolean open) {
            isOpen = open;
        }
    }

    static final class Payment {
        final String merchant = Thread.currentThread().getName();
    }

    static final class Refund {
        final long createdMillis = System.currentTimeMillis();
        final int cents;

        Refund(int cents) {
            this.cents = cents;
        }
    }

    @Test
    void fieldsThatAParserAssignsAreAccepted() {
        Cart cart = new Cart();
        cart.lines.add(new Line("tea", DayOfWeek.MONDAY));
        cart.total = 5;

        assertThat(Initializers.affect(Map.of("cart", cart), "{\"version\":1,\"open\":true}")).isFalse();
        assertThat(Initializers.affect(cart, "{\"version\":1}")).as("a field that JSON omits").isTrue();
    }

    @Test
    void initializedFieldIsFoundAtAnyDepth() {
        assertThat(List.of(new Payment(), new Refund(5), Map.of("payments", List.of(new Payment()))))
                .allMatch(value -> Initializers.affect(value, ""));
    }
}
