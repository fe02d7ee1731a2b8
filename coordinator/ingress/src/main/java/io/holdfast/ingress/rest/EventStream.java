package io.holdfast.ingress.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpResponseWriter;
import io.holdfast.admin.json.ApiJson;
import io.holdfast.core.Transaction;
import io.holdfast.ingress.view.SummaryView;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The events of one transaction. A newer state replaces the one that the client has not read yet. Owned by an event loop. */
final class EventStream {

    private final EventWriter writer;
    private @Nullable Transaction newest;
    private @Nullable ObjectNode sent;

    EventStream(HttpResponseWriter to, EventExecutor loop) {
        this.writer = new EventWriter(to, loop, "the transaction is not finished, reconnect to continue",
                this::sendNewest);
    }

    EventWriter writer() {
        return writer;
    }

    void changed(Transaction transaction) {
        newest = transaction;
        sendNewest();
    }

    private void sendNewest() {
        Transaction next = newest;
        if (!writer.isWritable() || next == null) {
            return;
        }
        newest = null;
        SummaryView summary = SummaryView.of(next, List.of());
        // Ignore an update that changes only the time.
        ObjectNode news = ApiJson.tree(summary).without("updatedAt");
        if (!news.equals(sent)) {
            sent = news;
            writer.event("transaction", summary);
        }
        if (next.state().isFinished()) {
            writer.end();
        }
    }
}
