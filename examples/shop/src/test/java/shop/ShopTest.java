package shop;
import static org.junit.jupiter.api.Assertions.*;
import io.holdfast.api.*;
import io.holdfast.test.*;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest @HoldfastTest
class ShopTest {
    @Test void allOrNothing(@Autowired Shop shop, TestCoordinator coordinator) {
        shop.order("tea", "milk");
        assertEquals(State.CONFIRMED, coordinator.last());
        assertThrows(RejectedException.class, () -> shop.order("tea", "caviar"));
        assertEquals(State.CANCELLED, coordinator.last());
    }
}
