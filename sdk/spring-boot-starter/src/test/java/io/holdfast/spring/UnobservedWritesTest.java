package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.client.TransactionContext;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** A body fails startup if it writes where no check runs. */
class UnobservedWritesTest {

    static class Notes {
        private final DataSource database;

        Notes(DataSource database) {
            this.database = database;
        }

        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        public void addWithoutTransaction() {
            new JdbcTemplate(database).update("insert into note values (1)");
        }

        public List<Integer> query(String sql) {
            return new JdbcTemplate(database).queryForList(sql, Integer.class);
        }

        public List<Integer> throughClient(String sql) {
            return JdbcClient.create(database).sql(sql).query(Integer.class).list();
        }

        public boolean execute(String sql) throws SQLException {
            try (Connection connection = database.getConnection(); Statement statement = connection.createStatement()) {
                return statement.execute(sql) && statement.getResultSet().next();
            }
        }

        public boolean throughConnection(String sql) throws SQLException {
            try (Connection connection = database.getConnection();
                    Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery(sql)) {
                return rows.next();
            }
        }
    }

    abstract static class Caller {
        final Notes notes;

        Caller(Notes notes) {
            this.notes = notes;
        }
    }

    static class Suspending extends Caller {
        Suspending(Notes notes) {
            super(notes);
        }

        @GlobalTransaction
        @Transactional
        public void order() {
            notes.addWithoutTransaction();
        }
    }

    static class Returning extends Caller {
        Returning(Notes notes) {
            super(notes);
        }

        @GlobalTransaction
        public void order(int id) {
            notes.query("insert into note values (" + id + ") returning id");
        }
    }

    static class ReturningThroughClient extends Caller {
        ReturningThroughClient(Notes notes) {
            super(notes);
        }

        @GlobalTransaction
        public void order() {
            notes.throughClient("update note set id = 2 returning id");
        }
    }

    static class ReturningThroughConnection extends Caller {
        ReturningThroughConnection(Notes notes) {
            super(notes);
        }

        @GlobalTransaction
        public void order() throws SQLException {
            notes.throughConnection("delete from note returning id");
        }
    }

    static class BesideAudit extends Caller {
        BesideAudit(Notes notes) {
            super(notes);
        }

        @GlobalTransaction
        public void order() {
            TransactionContext.independently(() -> notes.query("insert into note values (1) returning id"));
            notes.query("delete from note returning id");
        }
    }

    static class Generic extends Caller {
        Generic(Notes notes) {
            super(notes);
        }

        @GlobalTransaction
        public void order() throws SQLException {
            notes.execute("insert into note values (1)");
        }
    }

    static class OwnSession {
        private final ObjectProvider<EntityManagerFactory> factory;

        OwnSession(ObjectProvider<EntityManagerFactory> factory) {
            this.factory = factory;
        }

        @GlobalTransaction
        @Transactional
        public void order(Object entity) {
            try (EntityManager own = factory.getObject().createEntityManager()) {
                own.getTransaction().begin();
                own.persist(entity);
                own.getTransaction().commit();
            }
        }
    }

    static class ThroughHelper extends Caller {
        private final TransactionalCallerTest.Shop shop;

        ThroughHelper(Notes notes, TransactionalCallerTest.Shop shop) {
            super(notes);
            this.shop = shop;
        }

        public void order() throws Exception {
            shop.order(() -> notes.query("insert into note values (1) returning id"));
        }
    }

    static class Reading extends Caller {
        Reading(Notes notes) {
            super(notes);
        }

        @GlobalTransaction
        public String order() {
            return notes.query("select id from note").isEmpty() ? "no update found, returning the default" : "";
        }
    }

    private static ApplicationContextRunner application(Class<?> caller) {
        return Banks.with(Notes.class, TransactionalCallerTest.Shop.class, caller)
                .withConfiguration(AutoConfigurations.of(JoiningAutoConfiguration.class));
    }

    @ParameterizedTest
    @ValueSource(classes = {Suspending.class, Returning.class, ReturningThroughClient.class,
            ReturningThroughConnection.class, BesideAudit.class, Generic.class, OwnSession.class})
    void aWriteIsRefused(Class<?> caller) {
        application(caller)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("[holdfast T13]"));
    }

    @ParameterizedTest
    @ValueSource(classes = {Reading.class, ThroughHelper.class})
    void aQueryOrAWriteInTheDecidingTransactionIsAllowed(Class<?> caller) {
        application(caller).run(context -> assertThat(context).hasNotFailed());
    }
}
