package io.holdfast.tests.golang;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** A Spring service that calls the Go services in its transactions, and joins theirs. */
@EnableAutoConfiguration(exclude = {HibernateJpaAutoConfiguration.class, DataSourceAutoConfiguration.class})
@Import(JavaShop.Orders.class)
public class JavaShop {
    /** The arguments are Spring properties. */
    public static void main(String[] arguments) {
        SpringApplication.run(JavaShop.class, arguments);
        System.out.println("service is ready");
    }

    @Bean
    RestClient goService(@Value("${go.url}") String url) {
        return RestClient.create(url);
    }

    /** @param fault names what goes wrong; empty for nothing */
    public record Order(UUID id, String customer, String sku, String fault) {}

    /** A copy of the interface in examples/checkout. */
    @Branch("payments")
    public interface Payments {
        @Try
        void authorize(UUID orderId, String customer, long cents);

        @Confirm
        void capture(UUID orderId, String customer, long cents);

        @Cancel
        void release(UUID orderId, String customer, long cents);
    }

    @RestController
    record Orders(Holdfast holdfast, RestClient goService) {
        private static final Semaphore DECISIONS = new Semaphore(0);

        @PostMapping("/orders")
        Map<String, String> place(@RequestBody Order order) {
            Outcome<Void> outcome = holdfast.tcc().run(() -> {
                goService.post().uri("/reservations").body(order).retrieve().toBodilessEntity();
                pay(order);
                if (order.fault().equals("wait")) {
                    System.out.println("waiting with " + order.id());
                    DECISIONS.acquireUninterruptibly();
                }
            });
            return Map.of("gid", outcome.gid(), "error", outcome.toString(), "outcome", switch (outcome) {
                case Outcome.Confirmed<Void> _ -> "CONFIRMED";
                case Outcome.Cancelled<Void> _ -> "CANCELLED";
                case Outcome.Pending<Void> _ -> "UNKNOWN";
            });
        }

        /** Lets an order with the fault {@code wait} continue. */
        @GetMapping("/decision")
        void decide() {
            DECISIONS.release();
        }

        @PostMapping("/payments")
        void pay(@RequestBody Order order) {
            holdfast.branch(Payments.class).authorize(order.id(), order.customer(), MixedShop.CENTS);
        }
    }
}
