package io.holdfast.agent.protocol;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The responses that this process owes to callers in a global transaction. Thread-safe. */
public final class PendingResponses {

    private static final Set<Response> RESPONSES = ConcurrentHashMap.newKeySet();

    private static final class Response {
        final String xid;
        final Runnable failure;

        Response(String xid, Runnable failure) {
            this.xid = xid;
            this.failure = failure;
        }

        /** A container reuses its objects after a request, so this excludes {@link #complete}. */
        synchronized void fail() {
            if (RESPONSES.remove(this)) {
                failure.run();
            }
        }

        synchronized void complete() {
            RESPONSES.remove(this);
        }
    }

    private PendingResponses() {
    }

    /**
     * Returns the code that ends the request.
     *
     * @param failure makes the response an error. It runs at most once, on the thread that could not deliver a veto
     */
    public static Runnable register(String xid, Runnable failure) {
        Response response = new Response(xid, failure);
        RESPONSES.add(response);
        return response::complete;
    }

    static void fail(String xid) {
        RESPONSES.stream().filter(response -> response.xid.equals(xid)).forEach(Response::fail);
    }
}
