package shop.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.client.Holdfast;
import io.holdfast.test.HoldfastTest;
import io.holdfast.test.TestCoordinator;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;
import shop.Order;
import shop.Stock;

@SpringBootTest @HoldfastTest
class StoreTest {
    @Test void aLostConfirmIsRepeated(@Autowired Holdfast holdfast, @Autowired Stock stock,
            @Autowired JdbcTemplate db, TestCoordinator coordinator) {
        coordinator.on(stock::sell).fails(3);
        holdfast.tcc().and(stock::reserve, new Order("tea", 2)).run().get();
        coordinator.settle();
        assertEquals(Map.of("FREE", 3, "HELD", 0), db.queryForMap("select free, held from stock where item = 'tea'"));
    }
}
