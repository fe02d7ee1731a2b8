package io.holdfast.fence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Operation;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class IntentFenceTest {

    @Test
    void anOverdueTryIsUndoneAfterAnOutageOfItsStore() throws Exception {
        AtomicInteger queries = new AtomicInteger();
        IntentRows rows = (IntentRows) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[]{IntentRows.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("begin")) {
                        return new IntentRows.Found("", Duration.ZERO);
                    }
                    if (queries.incrementAndGet() == 1) {
                        throw new SQLException("the database is down");
                    }
                    return BranchState.CANCELLED.column();
                });
        AtomicInteger held = new AtomicInteger();
        Delivery delivery = new Delivery(new BranchCall("order", "stock.1", Operation.TRY), Duration.ofMillis(1),
                held::decrementAndGet);

        Passage passage = new IntentFence(rows).pass(delivery, () -> {
            Thread.sleep(delivery.timeout().multipliedBy(3).toMillis());
            return held.incrementAndGet();
        });

        assertThat(passage.result()).isEqualTo(FenceResult.REFUSED);
        assertThat(held).hasValue(0);
    }
}
