package shop;
import io.holdfast.api.GlobalTransaction;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

@SpringBootApplication
public class Shop {
    private final Stock stock;
    Shop(Stock stock) { this.stock = stock; }

    @GlobalTransaction
    public void order(String... items) {
        for (String item : items) stock.reserve(item);
    }
    public static void main(String[] args) { SpringApplication.run(Shop.class, args); }
}
