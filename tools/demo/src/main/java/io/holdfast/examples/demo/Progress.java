package io.holdfast.examples.demo;

import io.holdfast.examples.load.LoadStatistics;
import java.io.Console;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/** Shows the progress of the run in one line that a terminal updates every second. A file gets a line every ten seconds. */
final class Progress implements AutoCloseable {
    /** Clears the line and disables wrapping while it is written: a carriage return cannot go back to an earlier row. */
    private static final String IN_PLACE = "\r\033[K\033[?7l%s\033[?7h";
    private static final int FILE_INTERVAL_SECONDS = 10;

    private final PrintWriter out;
    private final LoadStatistics statistics;
    private final IntSupplier kills;
    private final boolean isTerminal;
    private final Thread ticker;
    private final long startedAtNanos = System.nanoTime();

    private Progress(PrintWriter out, LoadStatistics statistics, IntSupplier kills) {
        this.out = out;
        this.statistics = statistics;
        this.kills = kills;
        Console console = System.console();
        isTerminal = console != null && console.isTerminal();
        ticker = Thread.ofVirtual().unstarted(this::tick);
    }

    static Progress start(PrintWriter out, LoadStatistics statistics, IntSupplier kills) {
        Progress progress = new Progress(out, statistics, kills);
        progress.ticker.start();
        return progress;
    }

    @Override
    public void close() {
        ticker.interrupt();
        try {
            ticker.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        show();
        if (isTerminal) {
            out.println();
        }
        out.flush();
    }

    private void tick() {
        try {
            while (true) {
                show();
                TimeUnit.SECONDS.sleep(isTerminal ? 1 : FILE_INTERVAL_SECONDS);
            }
        } catch (InterruptedException e) {
            // closed
        }
    }

    private void show() {
        String line = String.format(Locale.ROOT,
                "%4d s  placed %5d  confirmed %5d  rejected %5d  open %4d  kills %d",
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedAtNanos), statistics.placedCount(),
                statistics.confirmedCount(), statistics.rejectedCount(),
                statistics.unknownCount() + statistics.unfinishedCount(),
                kills.getAsInt());
        if (isTerminal) {
            out.print(IN_PLACE.formatted(line));
        } else {
            out.println(line);
        }
        out.flush();
    }
}
