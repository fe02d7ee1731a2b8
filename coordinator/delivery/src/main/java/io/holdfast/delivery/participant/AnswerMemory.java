package io.holdfast.delivery.participant;

import com.linecorp.armeria.client.ClientRequestContext;
import com.linecorp.armeria.common.FilteredHttpResponse;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaders;
import com.linecorp.armeria.common.HttpObject;
import com.linecorp.armeria.common.HttpResponse;
import io.holdfast.engine.MemoryBudget;
import java.net.InetSocketAddress;

/**
 * Bounds the answers that participants have begun and not finished. Each address has a share. A call whose answer finds no room has an
 * unknown result, and is repeated. Thread-safe.
 */
final class AnswerMemory {

    private static final int HEAP_PARTS = 16;
    /** The limit of calls bounds this much of each. Usual answers are smaller. */
    private static final int FREE_BYTES = 8 << 10;
    /** The objects of a header or of a part of the body. */
    private static final int PART_BYTES = 96;

    private final MemoryBudget budget = MemoryBudget.ofHeap(HEAP_PARTS);

    /** One answer at a time. */
    record Partial(MemoryBudget.Holding holding) {

        /** @throws IllegalStateException if there is no room */
        void hold(long bytes, long parts) {
            if (!holding.resize(bytes + parts * PART_BYTES - FREE_BYTES)) {
                throw new IllegalStateException("too many large responses of this participant are incomplete");
            }
        }

        void close() {
            holding.close();
        }
    }

    Partial open(InetSocketAddress participant) {
        return new Partial(budget.open(participant, MemoryBudget.Holder.BUSY));
    }

    /** The same response; it fails if there is no room. */
    HttpResponse counted(InetSocketAddress participant, ClientRequestContext context, HttpResponse response) {
        Partial partial = open(participant);
        var unused = response.whenComplete().whenCompleteAsync((done, failure) -> partial.close(), context.eventLoop());
        return new FilteredHttpResponse(response) {

            private long bytes;
            private long parts;

            @Override
            protected HttpObject filter(HttpObject part) {
                if (part instanceof HttpHeaders headers) {
                    headers.forEach((name, value) -> bytes += name.length() + value.length());
                    parts += headers.size();
                } else if (part instanceof HttpData data) {
                    bytes += data.length();
                    parts++;
                }
                partial.hold(bytes, parts);
                return part;
            }
        };
    }
}
