package io.holdfast.examples.gateway;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.Mode;
import io.holdfast.examples.market.Catalogue;
import io.holdfast.examples.market.OrderRequest;
import io.holdfast.examples.participant.OrderTicket;
import io.holdfast.router.Request;
import io.holdfast.router.Router;
import io.holdfast.router.Told;
import io.holdfast.router.engine.Engine;
import io.holdfast.router.journal.JournalException;
import java.net.URI;
import java.util.Optional;

/** Moves from an old engine to a new one: each order goes where the rules send it, as a Saga or as a TCC. */
final class RoutedPlacement implements Placement {
    /** The name of the service in the rules. */
    static final String SERVICE = "order-service";
    private static final int CONNECTIONS = 8;

    private final Catalogue catalogue;
    private final Router<OrderTicket> router;

    /**
     * @param journal JDBC URL of the journal
     * @param saga    places orders with the old engine
     * @param tcc     places them with the new one
     */
    RoutedPlacement(String journal, URI old, URI fresh, Catalogue catalogue, OrderFlow saga, OrderFlow tcc) {
        this.catalogue = catalogue;
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(journal);
        config.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
        config.setMaximumPoolSize(CONNECTIONS);
        router = Router.<OrderTicket>of(SERVICE).journal(new HikariDataSource(config))
                .upstream("old", Mode.SAGA, Engine.dtm(old.toString()),
                        (ticket, attempt) -> told(saga.place(attempt.gid(), ticket)))
                .upstream("new", Mode.TCC, Engine.holdfast(fresh.toString()),
                        (ticket, attempt) -> told(tcc.place(attempt.gid(), ticket)))
                .open();
    }

    private static Told told(Outcome outcome) {
        return switch (outcome.status()) {
            case CONFIRMED -> Told.committed();
            case REJECTED -> Told.rejected(outcome.reason());
            case UNKNOWN -> Told.unknown();
        };
    }

    private static Outcome outcome(Told told) {
        return switch (told.answer()) {
            case YES -> Outcome.confirmed();
            case NO -> Outcome.rejected(told.reason());
            case LATER, UNKNOWN -> Outcome.unknown("under_way");
        };
    }

    @Override
    public Outcome place(OrderRequest request, String gid) {
        try {
            return outcome(router.place(catalogue.ticket(request),
                    Request.id(request.requestId()).key("u" + request.userId())));
        } catch (JournalException e) {
            return Outcome.unknown("no_journal");
        }
    }

    @Override
    public Optional<Outcome> ask(String requestId, String gid) {
        return Optional.of(outcome(router.ask(Request.id(requestId))));
    }
}
