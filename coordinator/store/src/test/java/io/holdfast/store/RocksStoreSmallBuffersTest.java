package io.holdfast.store;

import io.holdfast.engine.Store;
import org.junit.jupiter.api.Tag;

/** The same with buffers so small that RocksDB flushes all the time, before snapshots and within them. */
@Tag("extended")
class RocksStoreSmallBuffersTest extends RocksStoreConformanceTest {

    @Override
    protected Store open() {
        return new RocksStore(storage(), new StoreOptions(1 << 20, 64 << 10, 10, 4 << 10));
    }
}
