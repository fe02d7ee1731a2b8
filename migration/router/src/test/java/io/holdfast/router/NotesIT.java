package io.holdfast.router;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.Journal;
import io.holdfast.router.internal.journal.Note;
import io.holdfast.router.internal.journal.Notes;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Notes about what clients were told. */
class NotesIT {

    private final AtomicBoolean isAway = new AtomicBoolean();
    private final CountDownLatch missed = new CountDownLatch(2);
    private HikariDataSource pool;
    private Database database;
    private Journal journal;

    @BeforeEach
    void open() throws Exception {
        pool = Journals.POSTGRESQL.fresh();
        database = new Database(Journals.before(pool, () -> {
            if (isAway.get()) {
                missed.countDown();
                throw new IllegalStateException("it fails over");
            }
        }));
        journal = new Journal(database, "order-service", "test");
        for (String id : new String[]{"a", "b"}) {
            assertThat(journal.fix(new Journal.Fixing(id, "old-" + id, "old", null, 0, 0))).isNotNull();
        }
    }

    @AfterEach
    void close() {
        database.close();
        pool.close();
    }

    private static Note yes(String id, String reason, String facts) {
        return new Note(id, "old", "yes", reason, facts, 1, false);
    }

    private String told() throws Exception {
        return Journals.value(pool, "select count(*) from holdfast_journal where told = 'yes'");
    }

    @Test
    @Tag("extended")
    void aNoteThatDoesNotFitCostsNoOther() throws Exception {
        try (Notes notes = new Notes(journal)) {
            notes.add(yes("a", "x\0y", "sku=" + "7".repeat(300)));
            notes.add(yes("b", "", "sku=7"));
        }
        assertThat(told()).isEqualTo("2");
        assertThat(Journals.value(pool, "select count(facts) from holdfast_journal")).isEqualTo("1");
    }

    @Test
    void aJournalThatFailsOverLosesNoNotes() throws Exception {
        try (Notes notes = new Notes(journal)) {
            isAway.set(true);
            notes.add(yes("a", "", ""));
            assertThat(missed.await(10, TimeUnit.SECONDS)).isTrue();
            isAway.set(false);
        }
        assertThat(told()).isEqualTo("1");
    }
}
