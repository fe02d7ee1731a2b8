package io.holdfast.server.dtm;

import io.holdfast.core.Attributes;
import io.holdfast.core.Attributes.Label;
import io.holdfast.core.Transaction;
import java.util.ArrayList;
import java.util.List;

/** What messages and workflows keep for the call to their client, which follows if it does not submit them. */
final class DtmPrepared {

    /** Labels. They are stored, so their names stay. */
    static final String QUERY_PREPARED = "query_prepared";
    private static final String CALL_AFTER = "check_after_millis";

    private static final int MAX_URL_CHARS = 2_048;

    private DtmPrepared() {
    }

    /** @param wire {@link Attributes#MESSAGE} or {@link Attributes#WORKFLOW} */
    static Attributes attributes(String wire, DtmRequest request, Attributes given, long callAfterMillis)
            throws DtmProblem {
        String url = request.body().text(QUERY_PREPARED, MAX_URL_CHARS);
        List<Label> labels = new ArrayList<>(given.labels());
        // Workflows are resumed with their input, which may be no JSON.
        labels.add(new Label(QUERY_PREPARED, wire.equals(Attributes.MESSAGE) ? request.address(url) : url));
        labels.add(new Label(CALL_AFTER, Long.toString(callAfterMillis)));
        return new Attributes(wire, given.traceparent(), "", given.customData(), given.headers(), given.waitResult(),
                labels);
    }

    /** Its client has so long to submit it. */
    static long callAfterMillis(Attributes attributes) {
        return Long.parseLong(attributes.label(CALL_AFTER));
    }

    /** Whether its client is called. A workflow without an address cannot be resumed; a message without one is sent. */
    static boolean isCalled(Transaction transaction) {
        Attributes attributes = transaction.terms().attributes();
        return attributes.isMessage() || attributes.isWorkflow() && !attributes.label(QUERY_PREPARED).isEmpty();
    }
}
