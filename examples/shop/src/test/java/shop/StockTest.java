package shop;
import io.holdfast.test.*;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;

@SpringBootTest @HoldfastTest
class StockTest {
    @Test void everyOrderOfCallsIsRight(@Autowired Stock stock, @Autowired JdbcTemplate db, TestCoordinator coordinator) {
        coordinator.check(stock::reserve, "milk")
                .watching(() -> db.queryForMap("select free, held from stock where item = 'milk'")).run();
    }
}
