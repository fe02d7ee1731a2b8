package shop;
import static org.junit.jupiter.api.Assertions.*;
import io.holdfast.api.*;
import io.holdfast.test.*;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;

@SpringBootTest @HoldfastTest
class ShopTest {
    @Test void allOrNothing(@Autowired Shop shop, @Autowired JdbcTemplate db, TestCoordinator coordinator) {
        shop.order("tea", "milk");
        assertEquals(State.CONFIRMED, coordinator.last());
        assertThrows(RejectedException.class, () -> shop.order("tea", "caviar"));
        assertEquals(State.CANCELLED, coordinator.last());
        assertEquals(List.of("tea, milk"), db.queryForList("select items from orders", String.class));
    }
}
