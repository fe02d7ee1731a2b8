package io.holdfast.discovery;

import java.io.IOException;
import java.util.List;

/** A connection to a registry. Methods block for a few seconds at most, and their exceptions contain no credentials. */
interface Registry extends AutoCloseable {

    /** Returns the usable instances of a service. Thread-safe. */
    List<ServiceEndpoint> instances(ServiceName service) throws IOException;

    /** Returns the instances that programs other than Holdfast have registered under the configured name. */
    List<ServiceEndpoint> foreignInstances() throws IOException;

    /** Publishes the configured endpoint, or renews or restores its entry. One thread calls it periodically. */
    void register() throws IOException;

    /** Removes the entry, if there is one. Called on the same thread as {@link #register()}. */
    void deregister() throws IOException;

    @Override
    void close();
}
