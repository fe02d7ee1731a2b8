package checkout.order;

import checkout.contracts.Payments;
import checkout.contracts.Stock;
import checkout.contracts.Warehouse;
import io.holdfast.client.Holdfast;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class OrderApplication {

    public static void main(String[] args) {
        SpringApplication.run(OrderApplication.class, args);
    }

    @Bean
    Stock stock(Holdfast holdfast) {
        return holdfast.branch(Stock.class);
    }

    @Bean
    Payments payments(Holdfast holdfast) {
        return holdfast.branch(Payments.class);
    }

    @Bean
    Warehouse warehouse(Holdfast holdfast) {
        return holdfast.branch(Warehouse.class);
    }
}
