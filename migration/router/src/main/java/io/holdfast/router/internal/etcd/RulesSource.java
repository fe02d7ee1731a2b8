package io.holdfast.router.internal.etcd;

import java.io.IOException;

/** Supplies the state of the etcd key that holds the rules of a service. */
public interface RulesSource {

    /** Returns a state that includes every write completed before this call. */
    Reading read() throws IOException;
}
