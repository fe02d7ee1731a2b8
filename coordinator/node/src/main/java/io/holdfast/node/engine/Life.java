package io.holdfast.node.engine;

import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Engine;
import io.holdfast.engine.runner.EngineThreads;
import io.holdfast.raft.RaftLog;
import io.holdfast.store.RocksStore;

/** The parts of a node that are replaced together whenever it receives a snapshot of the leader. */
record Life(RaftLog log, RocksStore store, Engine engine, EngineThreads threads) {

    /** The error while a node has no engine. */
    static Coordinator.EngineUnavailable none() {
        return new Coordinator.EngineUnavailable("this node is not ready: it is joining its cluster");
    }
}
