package io.holdfast.ingress.grpc;

import com.linecorp.armeria.server.ServiceRequestContext;
import io.grpc.StatusException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.holdfast.admission.access.Session;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.ingress.api.NativeApi;
import io.holdfast.rpc.v1.TransactionSummary;
import io.holdfast.rpc.v1.WatchRequest;
import io.holdfast.runtime.Lifecycle;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One call that watches a transaction. A newer state replaces the one that the client has not read yet, so that a slow client costs the
 * memory of one message. Owned by an event loop.
 */
final class WatchCall {

    private final ServerCallStreamObserver<TransactionSummary> to;
    private @Nullable Transaction newest;
    private @Nullable TransactionSummary sent;
    private boolean over;

    private WatchCall(ServerCallStreamObserver<TransactionSummary> to) {
        this.to = to;
    }

    static void open(NativeApi api, Lifecycle lifecycle, Coordinator coordinator, WatchRequest request,
            StreamObserver<TransactionSummary> observer, ServiceRequestContext context) {
        WatchCall call = new WatchCall((ServerCallStreamObserver<TransactionSummary>) observer);
        context.clearRequestTimeout();
        call.to.setOnReadyHandler(call::sendNewest);
        CompletableFuture<Coordinator.Watch> watching;
        try {
            watching = api.operations().watch(coordinator, ProtoRequests.known(request).getGid(),
                    changed -> context.eventLoop().execute(() -> call.changed(changed)));
        } catch (RuntimeException e) {
            observer.onError(GrpcErrors.of(e));
            return;
        }
        Session.of(context).onRevoked(context, () -> call.fail(GrpcErrors.revoked()));
        Lifecycle.Registration atStop = lifecycle.atDrain(() -> context.eventLoop().execute(call::stop));
        CompletableFuture<Void> unused = watching.handleAsync((watch, failure) -> {
            if (failure != null) {
                observer.onError(GrpcErrors.of(failure));
            }
            CompletableFuture<Void> ignored = context.log().whenComplete().thenAccept(log -> {
                atStop.cancel();
                if (watch != null) {
                    watch.end();
                }
            });
            return null;
        }, context.eventLoop());
    }

    private void changed(Transaction transaction) {
        newest = transaction;
        sendNewest();
    }

    private void sendNewest() {
        Transaction next = newest;
        if (over || next == null || !to.isReady()) {
            return;
        }
        newest = null;
        TransactionSummary summary = ProtoViews.summary(next, List.of());
        // Ignore an update that changes only the time.
        TransactionSummary news = summary.toBuilder().clearUpdatedUnixMillis().build();
        if (!news.equals(sent)) {
            sent = news;
            to.onNext(summary);
        }
        if (next.state().isFinished()) {
            end();
        }
    }

    private void end() {
        if (!over && !to.isCancelled()) {
            over = true;
            to.onCompleted();
        }
    }

    /** The server stops. The call ends with an error, because a client would take a normal end for the end of the transaction. */
    private void stop() {
        fail(GrpcErrors.draining("the server is stopping, and the transaction is not finished; call Watch again"));
    }

    private void fail(StatusException error) {
        if (!over && !to.isCancelled()) {
            over = true;
            to.onError(error);
        }
    }
}
