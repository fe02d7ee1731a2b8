package io.holdfast.engine.runner;

import io.holdfast.engine.Agent;
import io.holdfast.engine.Engine;
import io.holdfast.engine.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Polls the agents of an engine, each on a platform thread of its own: the log blocks in system calls, which would pin the
 * carrier of a virtual thread.
 */
public final class EngineThreads implements AutoCloseable {

    private final Engine engine;
    private final List<AgentThread> threads = new ArrayList<>();
    private final CountDownLatch ended;
    private final AtomicBoolean toldOfBug = new AtomicBoolean();
    private volatile boolean stopping;

    /**
     * Starts the threads of a recovered engine.
     *
     * @param onBug called once if an agent dies of a broken invariant: the process has to end, its state cannot be
     *              trusted
     */
    public EngineThreads(Engine engine, Consumer<Throwable> onBug) {
        this.engine = engine;
        List<Agent> agents = engine.agents();
        this.ended = new CountDownLatch(agents.size());
        for (Agent agent : agents.reversed()) {
            threads.addFirst(new AgentThread(agent, threads, () -> stopping, bug -> {
                if (toldOfBug.compareAndSet(false, true)) {
                    onBug.accept(bug);
                }
            }, ended));
        }
        threads.forEach(Thread::start);
    }

    /**
     * Stops the threads, then the engine.
     *
     * @throws StorageException if the clean stop could not be marked in the log
     */
    @Override
    public void close() throws StorageException {
        stopping = true;
        for (Agent agent : engine.agents()) {
            agent.wakeup().signal();
        }
        boolean interrupted = false;
        while (ended.getCount() > 0) {
            try {
                ended.await();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        engine.close();
    }
}
