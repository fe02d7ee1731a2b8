package io.holdfast.tests.sdk;

import static io.holdfast.client.Workflow.step;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Compensate;
import io.holdfast.api.Confirm;
import io.holdfast.api.RejectedException;
import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Messages;
import io.micrometer.tracing.Tracer;
import java.util.Objects;
import org.slf4j.MDC;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** The Spring Boot applications of {@link TracingIT}. An order is a Saga of a nested TCC and a workflow that sends a message. */
public final class TracedServices {

    private TracedServices() {
    }

    /** The first argument selects the service; the others are Spring properties. */
    public static void main(String[] arguments) {
        SpringApplication.run(arguments[0].equals("shop") ? Shop.class : Warehouse.class, arguments);
        System.out.println("service is ready");
    }

    static boolean isUndeliverable(String order) {
        return order.endsWith("9");
    }

    @Branch("checkout")
    public interface Checkout {
        @Action
        void buy(String order);

        @Compensate
        void refund(String order);
    }

    @Branch("stock")
    public interface Stock {
        @Try
        void reserve(String order);

        @Confirm
        void sell(String order);

        @Cancel
        void release(String order);
    }

    @Branch("shipping")
    public interface Shipping {
        @Action
        void ship(String order);

        @Compensate
        void recall(String order);
    }

    @Branch("mail")
    public interface Mail {
        @Action
        void send(String order);

        @Compensate
        void retract(String order);
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @Import({Probe.class, Orders.class, CheckoutService.class, MailService.class})
    static class Shop {}

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @Import({Probe.class, StockService.class, ShippingService.class})
    static class Warehouse {}

    /** Copies what application code sees to the current span, where the test reads it. */
    record Probe(Tracer tracer) {
        void report() {
            Objects.requireNonNull(tracer.currentSpan()).tag("seen", String.join(" ", MDC.get("gid"),
                    MDC.get("traceId"), MDC.get("X-Trace-ID"), tracer.getAllBaggage().get("txn.correlation_id")));
        }
    }

    @RestController
    record Orders(Holdfast holdfast) {
        @PostMapping("/orders")
        String place(@RequestBody String order) {
            return holdfast.saga().gid(order).then(holdfast.branch(Checkout.class)::buy, order)
                    .then(holdfast.branch(Shipping.class)::ship, order).run().getClass()
                    .getSimpleName();
        }
    }

    record CheckoutService(Holdfast holdfast, Probe probe) implements Checkout {
        @Override
        public void buy(String order) {
            holdfast.tcc().gid(order + "-stock").and(holdfast.branch(Stock.class)::reserve, order).run().get();
            probe.report();
        }

        @Override
        public void refund(String order) {
            probe.report();
        }
    }

    record StockService(Probe probe) implements Stock {
        @Override
        public void reserve(String order) {
            probe.report();
        }

        @Override
        public void sell(String order) {
            probe.report();
        }

        @Override
        public void release(String order) {
            probe.report();
        }
    }

    record ShippingService(Holdfast holdfast, Messages messages, Probe probe) implements Shipping {
        @Override
        public void ship(String order) {
            step("pack", probe::report, probe::report);
            step("notify", () -> messages.then(holdfast.branch(Mail.class)::send, order).send());
            if (isUndeliverable(order)) {
                throw new RejectedException("undeliverable");
            }
        }

        @Override
        public void recall(String order) {
            probe.report();
        }
    }

    record MailService(Probe probe) implements Mail {
        @Override
        public void send(String order) {
            probe.report();
        }

        @Override
        public void retract(String order) {
            probe.report();
        }
    }
}
