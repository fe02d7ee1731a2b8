package io.holdfast.examples.gateway;

import io.holdfast.examples.market.Catalogue;
import io.holdfast.examples.market.OrderRequest;
import io.holdfast.examples.rest.Reply;
import java.util.Optional;

/** Uses one coordinator. The client chooses the kind of transaction. */
record DirectPlacement(Catalogue catalogue, RetryingCoordinator coordinator, OrderFlow tcc, OrderFlow saga,
        OrderFlow mixed)
        implements
            Placement {

    @Override
    public Outcome place(OrderRequest request, String gid) throws InterruptedException {
        return (switch (request.mode()) {
            case TCC -> tcc;
            case SAGA -> saga;
            case MIXED -> mixed;
        }).place(gid, catalogue.ticket(request));
    }

    @Override
    public Optional<Outcome> ask(String requestId, String gid) throws InterruptedException {
        return switch (coordinator.get(gid)) {
            case Reply.State state -> Optional.of(Outcome.of(state));
            case Reply.Missing _ -> Optional.empty();
            case Reply.Refused(String code, String _, Reply.State _) -> Optional.of(Outcome.unknown(code));
            case Reply.Unknown _ -> Optional.of(Outcome.unknown("no_answer_to_query"));
        };
    }
}
