package io.holdfast.tests.localcommit;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.GlobalTransaction;
import io.holdfast.api.Operation;
import io.holdfast.api.RejectedException;
import io.holdfast.api.Try;
import io.holdfast.api.UnknownOutcomeException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.TransactionContext;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.nio.file.Path;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** The caller: a Spring Boot application that saves an order with JPA, reserves its own stock and charges a remote service. */
@EnableAutoConfiguration
@Import({Shop.Endpoints.class, Shop.Checkout.class, Shop.Warehouse.class})
public class Shop {

    static final String READY = "the shop is ready";
    static final int POOL_SIZE = 10;
    static final String SCHEMA = "create table orders (id bigint primary key, quantity int check (quantity >= 0))";

    public static void main(String[] arguments) {
        SpringApplication.run(Shop.class, arguments);
        System.out.println(READY);
    }

    @Bean
    Breakpoints breakpoints(@Value("${shop.breakpoints}") String directory) {
        return new Breakpoints(Path.of(directory));
    }

    @Bean
    HikariDataSource dataSource(@Value("${shop.database}") String url, Breakpoints breakpoints) {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(new CommitHooks(url, breakpoints));
        pool.setMaximumPoolSize(POOL_SIZE);
        return pool;
    }

    @Bean
    Ledger ledger(JdbcTemplate database) {
        return new Ledger(database);
    }

    @Entity
    @Table(name = "orders")
    static class OrderRow {
        @Id
        long id;
        int quantity;
    }

    @RestController
    static class Endpoints {
        private final Checkout checkout;
        private final EntityManager entities;
        private final HikariDataSource pool;

        Endpoints(Checkout checkout, EntityManagerFactory jpa, HikariDataSource pool) {
            this.checkout = checkout;
            this.entities = SharedEntityManagerCreator.createSharedEntityManager(jpa);
            this.pool = pool;
        }

        @PostMapping("/orders")
        Response place(@RequestBody Order order) {
            try {
                // With open-in-view, the request keeps the connection of this query until it ends.
                if (entities.find(OrderRow.class, order.id()) != null) {
                    throw new IllegalStateException("duplicate order");
                }
                checkout.place(order);
                return new Response(Response.Type.SUCCESS, "");
            } catch (UnknownOutcomeException e) {
                return new Response(Response.Type.UNKNOWN, e.toString());
            } catch (RuntimeException e) {
                return new Response(Response.Type.FAILURE, e + ", caused by " + e.getCause());
            } finally {
                CommitHooks.reset();
            }
        }

        @GetMapping("/waiting")
        int threadsAwaitingConnection() {
            return pool.getHikariPoolMXBean().getThreadsAwaitingConnection();
        }
    }

    static class Checkout {
        private final EntityManager entities;
        private final Stock stock;
        private final Payments.Payment payment;
        private final Breakpoints breakpoints;

        Checkout(EntityManagerFactory jpa, Stock stock, Holdfast holdfast, Breakpoints breakpoints) {
            this.entities = SharedEntityManagerCreator.createSharedEntityManager(jpa);
            this.stock = stock;
            this.payment = holdfast.branch(Payments.Payment.class);
            this.breakpoints = breakpoints;
        }

        @GlobalTransaction
        @Transactional
        public void place(Order order) {
            String gid = TransactionContext.current().gid();
            OrderRow row = new OrderRow();
            row.id = order.id();
            entities.persist(row);
            breakpoints.pass(Window.BEFORE_TRYS, order, gid);
            stock.reserve(order);
            payment.charge(order);
            breakpoints.pass(Window.AFTER_TRYS, order, gid);
            if (order.script() == Order.Script.CALLER_THROWS) {
                throw new IllegalStateException("the caller throws");
            }
            row.quantity = order.script() == Order.Script.FLUSH_FAILS ? -1 : 1;
            CommitHooks.expect(order, gid);
        }
    }

    @Branch(value = "stock", timeout = "20s")
    interface Stock {
        @Try
        void reserve(Order order);

        @Confirm
        void sell(Order order);

        @Cancel
        void release(Order order);
    }

    record Warehouse(Ledger ledger, Breakpoints breakpoints) implements Stock {
        @Override
        public void reserve(Order order) {
            ledger.post(Operation.TRY, order);
            if (order.script() == Order.Script.STOCK_REJECTS) {
                throw new RejectedException("sold out");
            }
        }

        @Override
        public void sell(Order order) {
            ledger.post(Operation.CONFIRM, order);
            breakpoints.pass(Window.REPORTED, order, TransactionContext.current().gid());
        }

        @Override
        public void release(Order order) {
            ledger.post(Operation.CANCEL, order);
        }
    }
}
