package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;

class FingerprintTest {

    static final class Invoice {
        final int amount;

        Invoice(int amount) {
            this.amount = amount;
        }
    }

    public record Request(String id, int amount) {
        public String getId() {
            return id;
        }
    }

    static final class Service {
        final AtomicInteger calls = new AtomicInteger();
        int last;
    }

    @Test
    void everyKindOfValueCounts() {
        List<IntFunction<Object>> inputs = List.of(Invoice::new, amount -> new Request("a", amount),
                amount -> new long[]{amount}, amount -> (IntSupplier) () -> amount,
                amount -> List.of(List.of(List.of(List.of(new Invoice(amount))))));
        for (IntFunction<Object> input : inputs) {
            assertThat(Fingerprint.of(input.apply(10))).isEqualTo(Fingerprint.of(input.apply(10)))
                    .isNotEqualTo(Fingerprint.of(input.apply(30)));
        }
    }

    @Test
    void theStateOfAServiceDoesNotCount() {
        Service service = new Service();
        IntSupplier body = () -> service.last = service.calls.incrementAndGet();
        String first = Fingerprint.of(body);
        assertThat(body.getAsInt()).isOne();
        assertThat(Fingerprint.of(body)).isEqualTo(first);
    }
}
