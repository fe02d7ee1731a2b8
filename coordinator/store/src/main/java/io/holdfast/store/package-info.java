/** The store of the engine on RocksDB: snapshots, the archive of finished transactions, payloads. */
@NullMarked
package io.holdfast.store;

import org.jspecify.annotations.NullMarked;
