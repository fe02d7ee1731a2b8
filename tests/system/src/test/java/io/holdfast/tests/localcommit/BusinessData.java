package io.holdfast.tests.localcommit;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Operation;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Reads the business tables of both services, and compares them with each other and with the responses. */
final class BusinessData {

    private static final List<Operation> CONFIRMED = List.of(Operation.TRY, Operation.CONFIRM);
    private static final List<Operation> CANCELLED = List.of(Operation.TRY, Operation.CANCEL);

    private final JdbcTemplate shop;
    private final Map<String, Ledger> ledgers;

    /** Creates the tables. */
    BusinessData(String shopUrl, String paymentsUrl) {
        shop = new JdbcTemplate(new DriverManagerDataSource(shopUrl));
        ledgers = Map.of("stock", new Ledger(shop), "payment",
                new Ledger(new JdbcTemplate(new DriverManagerDataSource(paymentsUrl))));
        shop.execute(Shop.SCHEMA);
        ledgers.values().forEach(Ledger::create);
    }

    boolean hasRow(Order order) {
        return !shop.queryForList("select 1 from orders where id = ?", order.id()).isEmpty();
    }

    boolean hasConfirmedBranch(Order order) {
        return ledgers.values().stream().anyMatch(ledger -> ledger.has(Operation.CONFIRM, order));
    }

    /** Requires that all transactions have finished. */
    void verify(Map<Order, Response> responses) {
        Set<Long> rows = new HashSet<>(shop.queryForList("select id from orders", Long.class));
        ledgers.forEach((branch, ledger) -> {
            Map<Long, List<Operation>> histories = ledger.histories();
            responses.forEach((order, response) -> {
                boolean hasRow = rows.contains(order.id());
                assertThat(hasRow ? List.of(CONFIRMED) : List.of(CANCELLED, List.<Operation>of()))
                        .as("allowed %s entries of %s, which has %s row and %s", branch, order, hasRow ? "a" : "no",
                                response)
                        .contains(histories.getOrDefault(order.id(), List.of()));
            });
            assertThat(ledger.accountsWithReservations()).as("%s reservations", branch).isEmpty();
            assertThat(ledger.spent()).as("%s units spent", branch).isEqualTo(rows.size());
        });
        responses.forEach((order, response) -> {
            if (response.type() == Response.Type.SUCCESS) {
                assertThat(rows.contains(order.id())).as("%s has a row after %s", order, response).isTrue();
            }
            if (response.type() == Response.Type.FAILURE || order.script() != Order.Script.SUCCEEDS) {
                assertThat(rows.contains(order.id())).as("%s has a row after %s", order, response).isFalse();
            }
        });
        assertThat(shop.queryForList("select id from orders where quantity <> 1"))
                .as("orders that lack the change made after the Trys").isEmpty();
    }
}
