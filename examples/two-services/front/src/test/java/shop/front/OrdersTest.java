package shop.front;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.api.RejectedException;
import io.holdfast.api.State;
import io.holdfast.test.HoldfastTest;
import io.holdfast.test.TestCoordinator;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import shop.Stock;

@SpringBootTest @HoldfastTest
class OrdersTest {
    /** No participant of this test does the branch, so the coordinator plays it. */
    @Test void aNoOfTheStoreCancels(@Autowired Orders orders, @Autowired Stock stock, TestCoordinator coordinator) {
        orders.order("tea", 1);
        assertEquals(State.CONFIRMED, coordinator.last());
        coordinator.on(stock::reserve).rejects("sold-out");
        assertThrows(RejectedException.class, () -> orders.order("tea", 1));
        assertEquals(State.CANCELLED, coordinator.last());
    }
}
