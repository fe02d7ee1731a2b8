package io.holdfast.move.check;

import io.holdfast.api.Mode;
import io.holdfast.move.data.Evidence;
import io.holdfast.move.data.OpenRow;
import io.holdfast.move.data.Records;
import io.holdfast.move.data.Side;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.router.engine.Engine;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.engine.Finding;
import io.holdfast.router.engine.Inspection;
import io.holdfast.router.engine.Page;
import io.holdfast.router.engine.Status;
import io.holdfast.router.internal.journal.JournalId;
import io.holdfast.router.internal.journal.RowState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the journal with the engines: the open rows with the newest records, and singly only what differs. It changes rows, never the
 * business. For one thread.
 */
public final class Checker implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Checker.class);
    private static final int PAGE = 500;
    private static final int MOST_PAGES = 10;
    private static final int LEAST_PAGES = 2;
    private static final int MOST_ROWS = 5_000;
    /** Closed rows that wait for a person, and are asked for singly. */
    private static final int MOST_PROBLEMS = 100;
    private static final int MOST_KNOWN = 50_000;
    private static final int QUESTIONS = 8;
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long LAST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** A contradiction counts once it has lasted for this time, over two looks at least. */
    private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long ABANDONED_MILLIS = TimeUnit.MINUTES.toMillis(2);

    /**
     * An engine that is compared.
     *
     * @param upstream its name in the journal
     * @param mode     of the flows there
     * @param missing  tells which transactions without a row need one
     */
    public record Watched(String upstream, Mode mode, Engine engine, Missing missing) {

        boolean isDtm() {
            return engine.provesAbsence() && !engine.takesUpAgain();
        }
    }

    /** Judges a transaction that has no row. */
    public interface Missing {

        /** Returns the age of a transaction that belongs to this service, and is so young that its row cannot have been deleted. */
        OptionalLong ageMillis(String gid) throws EngineException;

        /** Returns and forgets the gids that have to be judged again, because they had no branch yet. */
        default Set<String> takeDeferred() {
            return Set.of();
        }
    }

    /** One gid can be at both engines: a takeover keeps it. */
    private record Place(String upstream, String gid) {}

    private record Doubt(String problem, long sinceNanos) {}

    private record Pause(long untilNanos, long nextNanos) {}

    private final Evidence evidence;
    private final Records records;
    private final Duplicates duplicates;
    private final Map<String, Watched> engines = new HashMap<>();
    private final Map<String, Doubt> doubts = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Doubt> eldest) {
            return size() > MOST_KNOWN;
        }
    };
    private final Map<String, Pause> pauses = new HashMap<>();
    private final Map<String, Recent> known = new HashMap<>();
    private final ExecutorService questions = Executors.newFixedThreadPool(QUESTIONS, Thread.ofPlatform().daemon()
            .name("holdfast-check-", 0).factory());
    /** The upstreams that could not be listed in this round, each with whether a query has failed too. */
    private final Map<String, Boolean> unlisted = new ConcurrentHashMap<>();
    private String trouble = "";

    public Checker(Evidence evidence, Records records, List<Watched> engines) {
        this.evidence = evidence;
        this.records = records;
        this.duplicates = new Duplicates(evidence, records, engines);
        engines.forEach(engine -> this.engines.put(engine.upstream(), engine));
    }

    /** Returns the check for gids on several of these engines. */
    public Duplicates duplicates() {
        return duplicates;
    }

    /** Looks at everything once. */
    public void round() {
        Map<Place, Finding> recent = new HashMap<>();
        String problem = "";
        unlisted.clear();
        for (Watched engine : engines.values()) {
            try {
                List<Finding> newest = newest(engine);
                newest.forEach(finding -> recent.put(new Place(engine.upstream(), finding.gid()), finding));
                adopt(engine, newest);
            } catch (EngineException e) {
                problem = String.valueOf(e.getMessage());
                unlisted.put(engine.upstream(), false);
            }
        }
        if (!problem.equals(trouble)) {
            LOG.atWarn()
                    .log(problem.isEmpty()
                            ? "reconciliation resumed"
                            : "reconciliation is waiting for an engine: " + problem);
            trouble = problem;
        }
        List<OpenRow> rows = new ArrayList<>(evidence.open(MOST_ROWS));
        evidence.problems(MOST_PROBLEMS).stream().filter(row -> row.state().isClosed() && !row.isTaken())
                .forEach(rows::add);
        check(rows, recent);
    }

    /** The records since the last round, and always some before them: their rows may have changed or be gone. */
    private List<Finding> newest(Watched engine) throws EngineException {
        Recent before = known.computeIfAbsent(engine.upstream(), name -> new Recent());
        List<Finding> newest = new ArrayList<>();
        String position = "";
        boolean isNew = true;
        for (int page = 0; page < MOST_PAGES && (isNew || page < LEAST_PAGES); page++) {
            Page next = engine.engine().newest(position, PAGE);
            newest.addAll(next.findings());
            isNew = next.findings().stream().noneMatch(finding -> before.containsKey(finding.gid()));
            position = next.next();
            if (position.isEmpty() || next.findings().isEmpty()) {
                break;
            }
        }
        return newest;
    }

    /** Makes rows for what came without the library, and for rows that the database has lost. Compares rows that are closed. */
    private void adopt(Watched engine, List<Finding> newest) throws EngineException {
        Recent ours = known.computeIfAbsent(engine.upstream(), name -> new Recent());
        engine.missing().takeDeferred().forEach(ours::remove);
        Map<String, Finding> findings = new LinkedHashMap<>();
        newest.forEach(finding -> findings.put(JournalId.ofGid(finding.gid()), finding));
        List<String> ids = new ArrayList<>(findings.keySet());
        for (int i = 0; i < ids.size(); i += PAGE) {
            List<String> some = ids.subList(i, Math.min(ids.size(), i + PAGE));
            Set<String> present = new HashSet<>();
            for (OpenRow row : evidence.findAll(some)) {
                present.add(row.id());
                Finding listed = Objects.requireNonNull(findings.get(row.id()));
                duplicates.compare(row, engine, listed);
                compareClosed(engine, row, listed);
            }
            for (String id : some) {
                String gid = Objects.requireNonNull(findings.get(id)).gid();
                if (present.contains(id)) {
                    ours.put(gid, true);
                } else if (ours.getOrDefault(gid, true)) {
                    OptionalLong age = engine.missing().ageMillis(gid);
                    ours.put(gid, age.isPresent());
                    age.ifPresent(millis -> records.adopt(id, gid, engine.upstream(), millis));
                }
            }
        }
    }

    /** Which of the last gids have or need a row. */
    private static final class Recent extends LinkedHashMap<String, Boolean> {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Boolean> eldest) {
            return size() > MOST_KNOWN;
        }
    }

    /** A row that is closed already contradicts a record that appears late. Those with a problem are asked for singly. */
    private void compareClosed(Watched engine, OpenRow row, Finding finding) {
        if (row.state().isClosed() && !row.isTaken() && row.problem() == null
                && row.upstream().equals(engine.upstream())
                && row.gid().equals(finding.gid())) {
            decide(row, finding, false);
        }
    }

    private record Question(OpenRow row, Future<@Nullable Inspection> answer) {}

    private void check(List<OpenRow> rows, Map<Place, Finding> recent) {
        Set<String> open = new HashSet<>();
        List<Question> asked = new ArrayList<>();
        for (OpenRow row : rows) {
            open.add(row.id());
            Finding finding = recent.get(new Place(row.upstream(), row.gid()));
            // Lists do not show whether every call of a rollback, or of a commit on dtm, was made.
            boolean isClear = finding != null && !isOnDtm(row)
                    && finding.status() != Status.ROLLED_BACK
                    && Contradictions.in(row, finding) == null
                    && Action.of(row.state(), RecordState.of(finding.status())) == Action.CLOSE;
            if (isClear) {
                decide(row, finding, false);
            } else if (isDue(row.id())) {
                asked.add(new Question(row, questions.submit(() -> find(row))));
            }
        }
        for (Question question : asked) {
            try {
                Inspection answer = question.answer().get();
                decide(question.row(), answer == null ? null : answer.finding(),
                        answer != null && answer.maySkipCalls());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            } catch (ExecutionException e) {
                LOG.warn("failed to reconcile a request", e.getCause());
            }
        }
        pauses.keySet().retainAll(open);
    }

    private boolean isDue(String id) {
        Pause pause = pauses.get(id);
        long now = System.nanoTime();
        if (pause != null && pause.untilNanos() - now > 0) {
            return false;
        }
        long next = pause == null ? FIRST_PAUSE_NANOS : Math.min(LAST_PAUSE_NANOS, pause.nextNanos() * 2);
        pauses.put(id, new Pause(now + next, next));
        return true;
    }

    /** Null without an answer. */
    private @Nullable Inspection find(OpenRow row) {
        Watched engine = engines.get(row.upstream());
        try {
            // The timeouts of one engine must not delay the requests of the others.
            return engine == null || unlisted.getOrDefault(row.upstream(), false)
                    ? null
                    : engine.engine().inspect(row.gid());
        } catch (EngineException e) {
            unlisted.replace(row.upstream(), true);
            return null;
        }
    }

    private void decide(OpenRow row, @Nullable Finding finding, boolean maySkipCalls) {
        if (Duplicates.isRecorded(row)) {
            return;
        }
        if (finding != null && !finding.gid().equals(row.gid()) && !JournalId.ofGid(finding.gid()).equals(row.id())
                && DtmIds.folded(finding.gid()).equals(DtmIds.folded(row.gid()))) {
            // A retry with another spelling. The transaction is reconciled, and taken over, under the stored one.
            records.discard(row);
            return;
        }
        Watched engine = engines.get(row.upstream());
        if (finding != null && finding.status() == Status.UNKNOWN && engine != null
                && !engine.engine().provesAbsence()) {
            forgotten(row);
            return;
        }
        String contradiction = finding == null ? null : Contradictions.in(row, finding);
        if (contradiction != null) {
            doubt(row, contradiction);
            return;
        }
        Doubt before = doubts.remove(row.id());
        switch (Action.of(row.state(), RecordState.of(finding == null ? null : finding.status()))) {
            case CLOSE -> take(row, Objects.requireNonNull(finding), maySkipCalls);
            case VOID -> forbid(row);
            case REVIEW -> {
                if (before != null) {
                    doubts.put(row.id(), before);
                }
                doubt(row, "the journal state is " + row.state() + ", but the engine reports "
                        + Objects.requireNonNull(finding).status());
            }
            case COMPARE -> {
                boolean isCommitted = row.state() == RowState.COMMITTED;
                if (Objects.requireNonNull(finding).status().isCommit() != isCommitted) {
                    if (before != null) {
                        doubts.put(row.id(), before);
                    }
                    doubt(row, "the journal state is " + row.state() + ", but the engine reports " + finding.status());
                } else {
                    agree(row);
                }
            }
            case WAIT -> records.retry(row);
            case NOTHING -> {
                // What the engine has forgotten proves nothing.
                if (finding != null && finding.status() != Status.UNKNOWN) {
                    agree(row);
                }
            }
            case ADOPT -> {
                // The row is there.
            }
        }
    }

    /** dtm on BoltDB takes an end back when two passes overlap, and repeats it seconds later: then no person is needed any more. */
    private void agree(OpenRow row) {
        String problem = row.problem();
        if (problem != null && records.agree(row, problem)) {
            LOG.info("{} no longer needs manual review: the engine agrees with the journal", row.gid());
        }
    }

    private boolean isOnDtm(OpenRow row) {
        Watched engine = engines.get(row.upstream());
        return engine != null && engine.isDtm();
    }

    private void take(OpenRow row, Finding finding, boolean maySkipCalls) {
        if (maySkipCalls) {
            records.retry(row);
            return;
        }
        if (finding.status().isRollback() && isSplit(row)) {
            return;
        }
        if (finding.status().isCommit() && row.leftUpstream() != null) {
            Watched left = engines.get(row.leftUpstream());
            // Only a gid that the router generated contains the upstream's name.
            String renamed = row.gid().replaceFirst(Pattern.quote(row.upstream() + "-"),
                    Matcher.quoteReplacement(row.leftUpstream() + "-"));
            String gid = JournalId.ofGid(renamed).equals(row.id()) ? renamed : row.gid();
            try {
                if (left != null && left.engine().find(gid).status().isCommit()) {
                    doubt(row, "committed on both engines");
                    return;
                }
            } catch (EngineException e) {
                return;
            }
        }
        records.close(row, finding.status().isCommit() ? RowState.COMMITTED : RowState.ROLLED_BACK);
    }

    /** A transaction times out if its submit went to another engine, whose first pages need not list it. */
    private boolean isSplit(OpenRow row) {
        try {
            return isProxied(row) && !"no".equals(row.told()) && unlisted.isEmpty() && duplicates.search(row);
        } catch (EngineException e) {
            // An outage of another engine must not keep the entry open.
            return false;
        }
    }

    /** The engine may have ended it: then its client has heard how. Only a request without an answer needs a person. */
    private void forgotten(OpenRow row) {
        if (row.state().isClosed()) {
            return;
        }
        if ("yes".equals(row.told()) || "no".equals(row.told())) {
            records.close(row, "yes".equals(row.told()) ? RowState.COMMITTED : RowState.ROLLED_BACK);
        } else if (row.ageMillis() > ABANDONED_MILLIS) {
            doubt(row, "no outcome was recorded, and the engine has no record of the transaction");
        }
    }

    private void forbid(OpenRow row) {
        Watched engine = engines.get(row.upstream());
        if (engine == null || row.ageMillis() < ABANDONED_MILLIS && !"no".equals(row.told())) {
            return;
        }
        if (row.ageMillis() > Contradictions.REMEMBERED_MILLIS) {
            forgotten(row);
            return;
        }
        try {
            // A client of the proxy may retry in any mode, and dtm would merge that retry with the placeholder. Its gid can stay
            // usable, because the proxy never responds from the journal and the retry reopens the entry.
            if (engine.isDtm() && isProxied(row) || engine.engine().forbid(row.gid(), engine.mode())) {
                records.close(row, RowState.ROLLED_BACK);
            }
        } catch (EngineException e) {
            // The next round tries again.
        }
    }

    private static boolean isProxied(OpenRow row) {
        String facts = row.facts();
        return row.id().equals(JournalId.hash(row.gid())) || facts != null && facts.startsWith(Side.CLASS_PREFIX);
    }

    /** Calls a person if it has lasted. Engines and notes are late by moments all the time. */
    private void doubt(OpenRow row, String problem) {
        Doubt doubt = doubts.get(row.id());
        if (doubt == null || !doubt.problem().equals(problem)) {
            doubts.put(row.id(), new Doubt(problem, System.nanoTime()));
        } else if (System.nanoTime() - doubt.sinceNanos() > LASTING_NANOS && !problem.equals(row.problem())) {
            LOG.warn("{} needs manual review: {}", row.gid(), problem);
            records.problem(row, problem);
        }
    }

    @Override
    public void close() {
        questions.shutdownNow();
    }
}
