package io.holdfast.delivery.scaling;

import io.holdfast.runtime.process.JavaCommand;
import java.io.File;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Workers as child processes on this machine. They end with this process, however it ends, and log to the same output. For one thread. */
public final class LocalWorkers implements WorkerProvider {

    private static final Logger LOG = LoggerFactory.getLogger(LocalWorkers.class);
    private static final File NOTHING = new File("/dev/null");
    /** A pause before a restart, so that a worker that dies at once does not restart in a tight loop. */
    private static final long RESTART_MILLIS = 2_000;
    private static final long STOP_MILLIS = 5_000;

    private final Class<?> main;
    private final List<String> arguments;
    private final Supplier<Map<String, String>> environment;
    private final ArrayDeque<Child> running = new ArrayDeque<>();
    private final List<Child> leaving = new ArrayList<>();
    private int started;
    private long diedAtNanos;
    private boolean oneDied;

    private record Child(String name, Process process, Map<String, String> environment) {}

    /**
     * @param main        the class with the command {@code worker}
     * @param arguments   of this command, without its name
     * @param environment variables to add to those of this process, for values that must not appear in a list of processes. When they
     *                    change, the workers are replaced
     */
    public LocalWorkers(Class<?> main, List<String> arguments, Supplier<Map<String, String>> environment) {
        this.main = main;
        this.arguments = List.copyOf(arguments);
        this.environment = environment;
    }

    @Override
    public void provide(int workers) {
        forgetTheDead();
        dismissTheOutdated(environment.get());
        while (running.size() > workers) {
            Child last = running.removeLast();
            LOG.atInfo().addKeyValue("worker", last.name).log("stopping a surplus worker");
            last.process.destroy();
            leaving.add(last);
        }
        boolean mayStart = !oneDied
                || System.nanoTime() - diedAtNanos >= TimeUnit.MILLISECONDS.toNanos(RESTART_MILLIS);
        while (mayStart && running.size() < workers) {
            mayStart = start();
        }
    }

    private void dismissTheOutdated(Map<String, String> now) {
        running.removeIf(child -> {
            if (child.environment.equals(now)) {
                return false;
            }
            LOG.atInfo().addKeyValue("worker", child.name).log("replacing a worker that has an outdated token");
            child.process.destroy();
            leaving.add(child);
            return true;
        });
    }

    private void forgetTheDead() {
        leaving.removeIf(child -> !child.process.isAlive());
        running.removeIf(child -> {
            if (child.process.isAlive()) {
                return false;
            }
            LOG.atWarn().addKeyValue("worker", child.name).addKeyValue("exitCode", child.process.exitValue())
                    .log("a worker exited unexpectedly: starting a replacement");
            oneDied = true;
            diedAtNanos = System.nanoTime();
            return true;
        });
    }

    /** Returns whether it could be started. */
    private boolean start() {
        String name = "local-" + ProcessHandle.current().pid() + "-" + ++started;
        List<String> all = new ArrayList<>(List.of("worker", "--name", name, "--parent",
                Long.toString(ProcessHandle.current().pid())));
        all.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(JavaCommand.of(main, all))
                .redirectInput(ProcessBuilder.Redirect.from(NOTHING))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD).redirectError(ProcessBuilder.Redirect.INHERIT);
        Map<String, String> added = environment.get();
        builder.environment().putAll(added);
        try {
            Process process = builder.start();
            running.add(new Child(name, process, added));
            LOG.atInfo().addKeyValue("worker", name).addKeyValue("pid", process.pid()).log("started a worker");
            return true;
        } catch (IOException e) {
            LOG.atError().setCause(e).log("cannot start a worker: retrying later");
            oneDied = true;
            diedAtNanos = System.nanoTime();
            return false;
        }
    }

    @Override
    public void close() {
        leaving.addAll(running);
        running.clear();
        leaving.forEach(child -> child.process.destroy());
        long giveUpAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(STOP_MILLIS);
        try {
            for (Child child : leaving) {
                if (!child.process.waitFor(giveUpAtNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    child.process.destroyForcibly();
                }
            }
        } catch (InterruptedException e) {
            leaving.forEach(child -> child.process.destroyForcibly());
            Thread.currentThread().interrupt();
        }
    }
}
