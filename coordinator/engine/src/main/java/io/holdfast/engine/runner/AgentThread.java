package io.holdfast.engine.runner;

import io.holdfast.core.Check;
import io.holdfast.engine.Agent;
import io.holdfast.engine.Wakeup;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
/**
 * Polls one agent. If it would sleep after passing work to a later agent that sleeps, it polls that agent instead of waking its thread. A
 * single request thus stays on one thread, while the agents run in parallel under load.
 */
final class AgentThread extends Thread implements Wakeup.Substitute {

    private final Agent agent;
    /** The threads whose agents this one may poll, in the order of the pipeline. */
    private final List<AgentThread> later;
    private final boolean[] isSignalled;
    /** The first of the later agents that this thread has yet to visit. */
    private int next;
    private final BooleanSupplier stopping;
    private final Consumer<Throwable> onBug;
    private final CountDownLatch ended;
    /** Held by the thread that uses the agent. Guards the following fields. */
    private final ReentrantLock polling = new ReentrantLock();
    private long wakesAtNanos;
    private boolean isBroken;

    AgentThread(Agent agent, List<AgentThread> later, BooleanSupplier stopping, Consumer<Throwable> onBug,
            CountDownLatch ended) {
        super("holdfast-" + agent.name());
        this.agent = agent;
        this.later = later.stream().filter(thread -> !thread.agent.writesToDisk()).toList();
        this.isSignalled = new boolean[this.later.size()];
        this.stopping = stopping;
        this.onBug = onBug;
        this.ended = ended;
    }

    @Override
    public boolean takesOver(Wakeup sleeping) {
        for (int i = next; i < isSignalled.length; i++) {
            if (later.get(i).agent.wakeup().equals(sleeping)) {
                isSignalled[i] = true;
                return true;
            }
        }
        return false;
    }

    @Override
    public void run() {
        try {
            while (!stopping.getAsBoolean()) {
                boolean isIdle;
                polling.lock();
                try {
                    isIdle = poll() > 0;
                } finally {
                    polling.unlock();
                }
                passOn(isIdle);
                if (isIdle) {
                    agent.wakeup().await(this::sleepNanos);
                }
            }
        } catch (Throwable bug) {
            passOn(false);
            onBug.accept(bug);
        } finally {
            ended.countDown();
        }
    }

    /** Returns for how long the agent is idle afterwards. */
    private long poll() {
        Check.that(!isBroken, "an earlier poll of this agent has failed");
        isBroken = true;
        agent.poll();
        isBroken = false;
        return agent.idleNanos();
    }

    private long sleepNanos() {
        polling.lock();
        try {
            long nanos = stopping.getAsBoolean() ? 0 : Math.min(agent.idleNanos(), Agent.MAX_SLEEP_NANOS);
            wakesAtNanos = System.nanoTime() + nanos;
            return nanos;
        } finally {
            polling.unlock();
        }
    }

    private void passOn(boolean isIdle) {
        for (; next < isSignalled.length; next++) {
            AgentThread other = later.get(next);
            if (isSignalled[next] && !(isIdle && other.pollAsSubstitute())) {
                other.agent.wakeup().unpark();
            }
            // A signal of an agent to itself is included in its idle time.
            isSignalled[next] = false;
        }
        next = 0;
    }

    /** Returns whether this thread can continue to sleep. */
    private boolean pollAsSubstitute() {
        if (!polling.tryLock()) {
            return false;
        }
        try {
            long idle = poll();
            idle = idle == 0 ? poll() : idle;
            return idle > 0 && idle >= wakesAtNanos - System.nanoTime();
        } finally {
            polling.unlock();
        }
    }
}
