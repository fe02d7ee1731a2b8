package io.holdfast.move.dtm;

/** A request of dtm's protocol that changes a transaction. The record is the request body. */
public sealed interface DtmRequest {

    /** Returns the last segment of the request path. */
    String endpoint();

    /** Schedules the next retry immediately. */
    record RetryNow(String gid) implements DtmRequest {
        @Override
        public String endpoint() {
            return "resetNextCronTime";
        }
    }

    /** Stops a transaction without making its pending calls. */
    record ForceStop(String gid) implements DtmRequest {
        @Override
        public String endpoint() {
            return "forceStop";
        }
    }
}
