package io.holdfast.node;

import io.holdfast.engine.Participants;
import io.holdfast.node.config.ServerConfig;
import io.holdfast.node.engine.RunningEngine;

/** Port: starts the engine of a server. */
@FunctionalInterface
public interface EngineStarter {

    /**
     * Opens and recovers the store in {@link ServerConfig#data()}, and starts the engine. Blocks until the engine takes commands.
     *
     * @throws Exception if the engine cannot start; the operator sees the message, so it says what failed and where
     */
    RunningEngine start(ServerConfig config, Participants participants) throws Exception;
}
