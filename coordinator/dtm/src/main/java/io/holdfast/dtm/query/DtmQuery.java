package io.holdfast.dtm.query;

import com.linecorp.armeria.common.QueryParams;
import io.holdfast.engine.Coordinator;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.concurrent.Executor;

/**
 * A received GET request.
 *
 * @param executor builds the response, because the engine completes its futures on the thread of the core, which must not be delayed
 */
public record DtmQuery(Coordinator coordinator, QueryParams parameters, Executor executor) {

    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 10_000;

    /** Empty if the parameter is missing. */
    String text(String name) {
        return parameters.get(name, "");
    }

    /** In dtm, 0 or less means no limit. Such a request, or one above the maximum, gets a full page. */
    int limit() throws DtmProblem {
        long limit = number("limit", DEFAULT_LIMIT, Long.MIN_VALUE, Long.MAX_VALUE);
        return limit <= 0 || limit > MAX_LIMIT ? MAX_LIMIT : (int) limit;
    }

    long number(String name, long defaultValue, long min, long max)
            throws DtmProblem {
        String text = text(name);
        if (text.isEmpty()) {
            return defaultValue;
        }
        try {
            long number = Long.parseLong(text);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below, like a number out of range.
        }
        throw DtmProblem.field(name, text,
                min == Long.MIN_VALUE ? "a whole number" : "a whole number from " + min + " to " + max);
    }
}
