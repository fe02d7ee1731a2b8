package io.holdfast.tests.generated;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.slf4j.LoggerFactory;

/** Runs the programs of a range of seeds, and shrinks the first failure. */
final class Search {

    private static final int ROUND_PROGRAMS = 2_000;
    private static final int CONCURRENCY = 32;
    /** For each repetition of the programs that were cancelled without a reason: the last ones run alone. */
    private static final List<Integer> CALMER = List.of(16, 4, 1);
    /** A seed fixes the program but not the order of threads, so a candidate gets several chances to fail. */
    private static final int ATTEMPTS = 3;
    private static final int MAX_CANDIDATES = 24;
    private static final Duration SHRINK_LIMIT = Duration.ofSeconds(Long.getLong("holdfast.shrinkSeconds", 60));
    /** Well above the deadline of a TCC and the leases of the intent fence together. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    /** A candidate that does not finish is only passed over. */
    private static final Duration SHRINK_PATIENCE = Duration.ofSeconds(2);
    private static final int MAX_LISTED = 20;

    private final Dbms dbms;
    private final Rounds rounds;

    private Search(Dbms dbms, Rounds rounds) {
        this.dbms = dbms;
        this.rounds = rounds;
    }

    /** Returns a report of what is wrong; empty if nothing is. The properties replace the given seed and number. */
    static String run(Dbms dbms, Path directory, long defaultSeed, int defaultPrograms) throws Exception {
        long firstSeed = Long.getLong("holdfast.seed", defaultSeed);
        int programs = Integer.getInteger("holdfast.programs", defaultPrograms);
        // The scripts cause thousands of warnings.
        Logger log = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        Level level = log.getLevel();
        log.setLevel(Level.toLevel(System.getProperty("holdfast.logLevel"), Level.OFF));
        long beganNanos = System.nanoTime();
        try (Deployment deployment = Deployment.start(dbms, directory)) {
            long startedNanos = System.nanoTime();
            Rounds rounds = new Rounds(deployment);
            String report = new Search(dbms, rounds).search(firstSeed, programs);
            System.out.printf("%s: %d programs from seed %d, %d transactions, %d restarts; start %d s, run %d s%n",
                    dbms, programs, firstSeed, rounds.transactions(), deployment.restarts(),
                    TimeUnit.NANOSECONDS.toSeconds(startedNanos - beganNanos),
                    TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedNanos));
            return report;
        } finally {
            log.setLevel(level);
        }
    }

    private String search(long firstSeed, int programs) throws Exception {
        for (int done = 0; done < programs; done += ROUND_PROGRAMS) {
            List<Program> round = LongStream.range(done, Math.min(programs, done + ROUND_PROGRAMS))
                    .mapToObj(offset -> Generator.program(firstSeed + offset)).toList();
            List<Mismatch> mismatches = mismatches(round);
            if (!mismatches.isEmpty()) {
                return report(mismatches);
            }
            List<String> leftovers = rounds.leftovers();
            if (!leftovers.isEmpty()) {
                return "After all programs have finished, there is still:\n" + String.join("\n", leftovers) + "\n"
                        + replay(firstSeed + done, round.size());
            }
        }
        return "";
    }

    private List<Mismatch> mismatches(List<Program> programs) throws Exception {
        List<Mismatch> found = rounds.run(programs, CONCURRENCY, PATIENCE);
        for (int concurrency : CALMER) {
            if (found.stream().anyMatch(mismatch -> mismatch.type() != Mismatch.Type.NEEDLESS_CANCEL)) {
                return found.stream().filter(mismatch -> mismatch.type() != Mismatch.Type.NEEDLESS_CANCEL).toList();
            }
            found = rounds.run(found.stream().map(Mismatch::program).filter(program -> !program.restarts()).toList(),
                    concurrency, PATIENCE);
        }
        return found;
    }

    private String report(List<Mismatch> mismatches) throws Exception {
        List<Mismatch> sorted = mismatches.stream().sorted(Comparator.comparing(Mismatch::type)
                .thenComparingInt(mismatch -> ProgramText.of(mismatch.program()).length())).toList();
        Mismatch smallest = shrink(sorted.getFirst());
        return "On " + dbms + ", " + smallest + "\nThe smallest program found that fails in this way:\n"
                + ProgramText.of(smallest.program()) + replay(smallest.program().seed(), 1) + "\n"
                + sorted.size() + " programs fail:\n" + sorted.stream().limit(MAX_LISTED).map(Mismatch::toString)
                        .collect(Collectors.joining("\n"));
    }

    private static String replay(long seed, int programs) {
        return "Replay with -Dholdfast.seed=" + seed + " -Dholdfast.programs=" + programs;
    }

    private Mismatch shrink(Mismatch original) throws Exception {
        long giveUpNanos = System.nanoTime() + SHRINK_LIMIT.toNanos();
        Mismatch smallest = original;
        Deque<Program> candidates = new ArrayDeque<>(Simplifications.of(smallest.program()));
        while (!candidates.isEmpty() && System.nanoTime() - giveUpNanos < 0) {
            List<Program> attempts = new ArrayList<>();
            for (int i = 0; i < MAX_CANDIDATES && !candidates.isEmpty(); i++) {
                attempts.addAll(Collections.nCopies(ATTEMPTS, candidates.remove()));
            }
            Optional<Mismatch> smaller = rounds
                    .run(attempts, original.type() == Mismatch.Type.NEEDLESS_CANCEL ? 1 : CONCURRENCY,
                            original.type() == Mismatch.Type.UNFINISHED ? PATIENCE : SHRINK_PATIENCE)
                    .stream()
                    .filter(mismatch -> mismatch.type() == original.type()).findFirst();
            if (smaller.isPresent()) {
                smallest = smaller.get();
                candidates = new ArrayDeque<>(Simplifications.of(smallest.program()));
            }
        }
        return smallest;
    }
}
