package io.holdfast.bench.wire;

import java.io.Closeable;
import java.io.IOException;

/** Submits Sagas over one interface, for one caller. */
public interface SagaSubmitter extends Closeable {

    /** Returns when the Saga has succeeded. */
    void submitAndWait(String gid) throws IOException;
}
