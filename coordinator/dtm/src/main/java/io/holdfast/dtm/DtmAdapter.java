package io.holdfast.dtm;

import com.linecorp.armeria.server.ServerBuilder;
import io.grpc.BindableService;
import io.holdfast.admission.address.AddressGuard;
import io.holdfast.dtm.migration.MigrationEndpoints;
import io.holdfast.dtm.store.DtmBegins;
import io.holdfast.dtm.store.DtmCallOrder;
import io.holdfast.dtm.store.DtmGidCase;
import io.holdfast.dtm.transaction.DtmHandlers;
import io.holdfast.dtm.wire.DtmEndpoints;
import io.holdfast.engine.Retention;
import io.holdfast.ingress.http.Entrance;
import io.holdfast.protocol.dtm.CallOrder;

/**
 * Serves dtm's clients, and the endpoints that a migration from dtm uses.
 *
 * @param xaDelayMillis how long MariaDB may need to end the session that has prepared an XA branch
 * @param order         the configured order of calls
 */
public record DtmAdapter(AddressGuard guard, int maxBranches, long xaDelayMillis, CallOrder order,
        Retention retention) {

    /** @return the gRPC service, which the caller binds together with its others */
    public BindableService bind(ServerBuilder server, Entrance entrance) {
        DtmBegins begins = new DtmBegins(guard, new DtmGidCase());
        DtmCallOrder callOrder = new DtmCallOrder(order);
        new MigrationEndpoints(entrance, begins, maxBranches, retention, callOrder).bind(server);
        return new DtmEndpoints(entrance, begins.gids(), new DtmHandlers(begins, maxBranches, xaDelayMillis, callOrder))
                .bind(server);
    }
}
