package io.holdfast.move;

import io.holdfast.migration.settings.MoveFile;
import io.holdfast.migration.settings.Step;
import io.holdfast.router.internal.journal.JournalId;
import io.holdfast.testkit.component.MariaDbServer;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A move whose journal is in a real database, which starts with the first test that needs it and ends with the JVM. */
public final class TestJournal implements AutoCloseable {

    /** The databases that can have a journal. */
    public enum Kind {
        POSTGRESQL, MARIADB;

        /** A database with the tables. */
        public String url() {
            return this == POSTGRESQL ? Postgres.URL : MariaDb.URL;
        }
    }

    private static final class Postgres {
        static final String URL = start();

        private static String start() {
            try {
                return withTables(EmbeddedPostgres.start().getJdbcUrl("postgres", "postgres"));
            } catch (IOException e) {
                throw new IllegalStateException("PostgreSQL does not start", e);
            }
        }
    }

    private static final class MariaDb {
        static final String URL = start();

        private static String start() {
            MariaDbServer.require();
            try {
                return withTables(MariaDbServer.start().url("journal"));
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException("MariaDB does not start", e);
            }
        }
    }

    /** Serves as both engines. A test that changes it must restore it. */
    static final EngineMock ENGINE = startEngine();

    private static EngineMock startEngine() {
        try {
            return new EngineMock();
        } catch (IOException e) {
            throw new IllegalStateException("the engine mock does not start", e);
        }
    }

    private static String withTables(String url) {
        try (Context context = new Context(MoveFile.parse("test", settings("s", url, "")), name -> null)) {
            context.database().createTableSql().forEach(sql -> context.records().update(sql.replace(";", "")));
        }
        return url;
    }

    /** @param more lines of {@code move.yaml} */
    static String settings(String service, String url, String more) {
        return """
                service: %s
                journal: "%s"
                old: {engine: "%3$s"}
                new: {engine: "%3$s"}
                """.formatted(service, url, ENGINE.url()) + more;
    }

    final Context context;
    private int rows;

    TestJournal(Kind kind, String service, String more) {
        context = new Context(MoveFile.parse("test", settings(service, kind.url(), more)), name -> null);
    }

    void go(String step) {
        Changes.go(context, context.rules().latest().revision(), context.settings(), Step.parse(step), true, "test",
                "test");
    }

    /** Enters requests that have ended, one every second, the last one so long ago. */
    void requests(String upstream, int count, String told, @Nullable Integer took, long agoMillis) {
        for (int i = 0; i < count; i++) {
            context.records().update("insert into holdfast_journal (id, service, gid, upstream, rules, instance, state,"
                    + " began_at_millis, told, took_millis) values (?, ?, ?, ?, ?, 'a', 'COMMITTED', ?, ?, " + took
                    + ")",
                    Integer.toHexString(System.identityHashCode(this)) + "-" + rows++, context.settings().service(),
                    "gid", upstream, context.rules().latest().revision(),
                    context.evidence().now() - agoMillis - (agoMillis == 0 ? 0 : i * 1_000L), told);
        }
    }

    /** Enters a request by later rules, for which {@code advance} waits. */
    void answerAdvance() {
        context.records().update("insert into holdfast_journal (id, service, gid, upstream, rules, instance, state,"
                + " began_at_millis) values ('later', ?, 'gid', 'dtm', 1000, 'b', 'COMMITTED', ?)",
                context.settings().service(), context.evidence().now() + 600_000);
    }

    /** Moves all changes of the rules back in time. */
    void age(long millis) {
        context.records().update(
                "update holdfast_rules set changed_at_millis = changed_at_millis - ? where service = ?",
                millis, context.settings().service());
    }

    Map<String, String> levels() {
        Map<String, String> levels = new java.util.TreeMap<>();
        Situation.of(context).verdicts().forEach(verdict -> levels.put(verdict.gate(), verdict.level().name()));
        return levels;
    }

    @Override
    public void close() {
        ENGINE.status = 200;
        ENGINE.answers.clear();
        context.close();
    }

    /** Records accepted messages and returns their gids. */
    List<String> messages(String upstream, int count, long agoMillis) {
        List<String> gids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String gid = context.settings().service() + rows++;
            context.records().update("insert into holdfast_journal (id, service, gid, upstream, rules, instance, state,"
                    + " began_at_millis, told, facts) values (?, ?, ?, ?, 1, 'a', 'COMMITTED', ?, 'yes', '@msg')",
                    JournalId.ofGid(gid), context.settings().service(), gid, upstream,
                    context.evidence().now() - agoMillis);
            gids.add(gid);
        }
        return gids;
    }

    /** Makes the new engine list these transactions as decided but unfinished. */
    static void unfinished(List<String> gids, long agoMillis, Map<String, ?> fields) {
        String time = Instant.now().minusMillis(agoMillis).toString();
        ENGINE.answers.put(Backlog.LIST, Map.of("transactions", gids.stream().map(gid -> {
            Map<String, Object> listed = new HashMap<>(
                    Map.of("gid", gid, "state", "CONFIRMING", "createdAt", time, "updatedAt", time, "target",
                            "service:stock"));
            listed.putAll(fields);
            return listed;
        }).toList()));
    }
}
