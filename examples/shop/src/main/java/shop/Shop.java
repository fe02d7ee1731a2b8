package shop;
import io.holdfast.api.GlobalTransaction;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

@SpringBootApplication
public class Shop {
    private final Stock stock;
    private final JdbcTemplate db;
    Shop(Stock stock, JdbcTemplate db) { this.stock = stock; this.db = db; }

    @GlobalTransaction
    @Transactional
    public void order(String... items) {
        db.update("insert into orders values (?)", String.join(", ", items));
        for (String item : items) stock.reserve(item);
    }
    public static void main(String[] args) { SpringApplication.run(Shop.class, args); }
}
