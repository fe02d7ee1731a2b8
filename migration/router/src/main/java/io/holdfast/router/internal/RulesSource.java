package io.holdfast.router.internal;

import io.holdfast.router.source.Reading;
import java.io.IOException;

/** The etcd key that holds the rules of a service. */
public interface RulesSource extends AutoCloseable {

    static String keyOf(String service) {
        return "/router/rules/" + service;
    }

    /** Returns a state that includes every write completed before this call. */
    Reading read() throws IOException;

    @Override
    default void close() {
    }
}
