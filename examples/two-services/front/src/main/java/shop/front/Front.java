package shop.front;

import io.holdfast.client.Holdfast;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import shop.Stock;

@SpringBootApplication
public class Front {
    @Bean Stock stock(Holdfast holdfast) {
        return holdfast.branch(Stock.class);
    }
    public static void main(String[] args) {
        SpringApplication.run(Front.class, args);
    }
}
