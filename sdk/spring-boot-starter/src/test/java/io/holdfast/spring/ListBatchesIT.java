package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Compensate;
import io.holdfast.api.Confirm;
import io.holdfast.api.Operation;
import io.holdfast.api.RejectedException;
import io.holdfast.api.Try;
import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.client.internal.payload.Payloads;
import io.holdfast.testkit.component.MariaDbServer;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Whatever happens in a method that takes the list of 1, 2 and 3, each takes effect once. */
class ListBatchesIT {

    private static final List<Operation> BATCHED = List.of(Operation.CONFIRM, Operation.CANCEL, Operation.ACTION);

    @Branch("seats")
    interface Seats {
        @Try
        void hold(int seat);

        @Confirm
        void sell(List<Integer> seats);

        @Cancel
        void free(List<Integer> seats);
    }

    @Branch("tickets")
    interface Tickets {
        @Action(batch = true)
        void print(List<Integer> seats);

        @Compensate
        void shred(List<Integer> seats);
    }

    static class Office {
        final JdbcTemplate jdbc;
        final List<List<Integer>> invocations = new ArrayList<>();
        Consumer<List<Integer>> hook = seats -> {
        };

        Office(DataSource database) {
            jdbc = new JdbcTemplate(database);
        }

        void write(List<Integer> seats) {
            invocations.add(seats);
            seats.forEach(seat -> jdbc.update("insert into effects values (?)", seat));
            hook.accept(seats);
        }

        List<Integer> effects() {
            return jdbc.query("select seat from effects order by seat", (row, number) -> row.getInt(1));
        }
    }

    @Transactional
    static class SeatService implements Seats {
        private final Office office;

        SeatService(Office office) {
            this.office = office;
        }

        @Override
        public void hold(int seat) {
        }

        @Override
        public void sell(List<Integer> seats) {
            office.write(seats);
        }

        @Override
        public void free(List<Integer> seats) {
            office.write(seats);
        }
    }

    static class TicketService implements Tickets {
        private final Office office;

        TicketService(Office office) {
            this.office = office;
        }

        @Override
        public void print(List<Integer> seats) {
            office.write(seats);
        }

        @Override
        public void shred(List<Integer> seats) {
        }
    }

    @Test
    void onH2() {
        verify(Databases.fresh(), calls -> calls.expectBatch(seats -> TransactionContext.current().remaining()));
    }

    @Test
    void onPostgres() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start();
                HikariDataSource pool = pool(postgres.getJdbcUrl("postgres", "postgres"))) {
            verify(pool, calls -> {
                JdbcTemplate jdbc = calls.office.jdbc;
                // The fence has to rewrite its rows before this statement, and to verify them after it.
                calls.expectBatch(seats -> jdbc.execute("set local time zone 'UTC'"));
                calls.expectSingles(seats -> {
                    try {
                        jdbc.execute(seats.size() > 1 ? "select 1 / 0" : "select 1");
                    } catch (DataAccessException swallowed) {
                        // PostgreSQL has aborted the transaction.
                    }
                });
            });
        }
    }

    @Test
    @Tag("extended")
    void onMariaDb() throws Exception {
        MariaDbServer.require();
        try (MariaDbServer server = MariaDbServer.start(); HikariDataSource pool = pool(server.url("shop"))) {
            verify(pool, calls -> calls.expectBatch(seats -> calls.office.effects()));
        }
    }

    private static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        return pool;
    }

    private static void verify(DataSource database, Consumer<Calls> ofDialect) {
        Office office = new Office(database);
        office.jdbc.execute("create table effects (seat int)");
        Banks.on(database, SeatService.class, TicketService.class).withBean(Office.class, () -> office)
                .withPropertyValues("holdfast.fence.create=always").run(context -> {
                    for (Operation operation : BATCHED) {
                        Calls calls = new Calls(office, operation, Objects.requireNonNull(context
                                .getBean(ClientRuntime.class)
                                .participant(operation == Operation.ACTION ? "tickets" : "seats")));
                        aPoisonedCallFailsAlone(calls);
                        onlyFirstDeliveriesRun(calls);
                        whatBelongsToOneCallRunsSingly(calls);
                        calls.expectSingles(seats -> office.jdbc.execute(seats.size() > 1 ? "rollback" : "select 1"));
                        ofDialect.accept(calls);
                        if (operation == Operation.ACTION) {
                            aPayloadFromBeforeTheBatchIsAListOfOne(calls);
                        }
                    }
                });
    }

    private static void aPoisonedCallFailsAlone(Calls calls) {
        List<BranchRequest> requests = calls.prepare(seats -> {
            if (seats.contains(2)) {
                throw new RejectedException("poisoned");
            }
        });
        assertThat(calls.batch(requests)).isEmpty();
        assertThat(requests.stream().map(calls.participant::call).map(Answer.Done.class::isInstance))
                .containsExactly(true, false, true);
        assertThat(calls.office.effects()).containsExactly(1, 3);
    }

    private static void aPayloadFromBeforeTheBatchIsAListOfOne(Calls calls) {
        List<BranchRequest> requests = calls.prepare(seats -> {
        });
        BranchRequest earlier = withPlainFour(requests.get(0), Operation.ACTION);
        assertThat(calls.batch(List.of(earlier, requests.get(1)))).hasSize(2);
        assertThat(calls.participant.call(withPlainFour(requests.get(2), Operation.ACTION)))
                .isEqualTo(new Answer.Done(false, null));
        assertThat(calls.office.effects()).containsExactly(2, 4, 4);
        assertThat(calls.participant.call(withPlainFour(earlier, Operation.COMPENSATE)))
                .isEqualTo(new Answer.Done(false, null));
    }

    private static BranchRequest withPlainFour(BranchRequest of, Operation operation) {
        return new BranchRequest(of.gid(), of.branchId(), operation, of.address(), Payloads.write(4), of.timeout());
    }

    private static void onlyFirstDeliveriesRun(Calls calls) {
        List<BranchRequest> requests = calls.prepare(seats -> {
        });
        calls.participant.call(requests.get(1));
        List<BranchRequest> mixed = new ArrayList<>(requests);
        mixed.add(calls.request(requests.get(0).gid(), calls.operation, 1));
        if (calls.operation == Operation.ACTION) {
            calls.batch(mixed);
        } else {
            mixed.add(calls.request("without-try", calls.operation, 4));
            assertThat(calls.batch(mixed)).containsExactlyInAnyOrder(requests.get(0), requests.get(2));
        }
        mixed.forEach(calls.participant::call);
        assertThat(calls.office.effects()).containsExactly(1, 2, 3);
    }

    private static void whatBelongsToOneCallRunsSingly(Calls calls) {
        List<String> keys = new ArrayList<>();
        calls.expectSingles(seats -> {
            try {
                keys.add(TransactionContext.current().key());
            } catch (IllegalStateException swallowed) {
                // The batch must end nevertheless.
            }
        });
        calls.expectSingles(
                seats -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        keys.add(TransactionContext.current().key());
                    }
                }));
        assertThat(keys).hasSize(6).doesNotHaveDuplicates();
    }

    private record Calls(Office office, Operation operation, Participant participant) {

        BranchRequest request(String gid, Operation which, int seat) {
            return new BranchRequest(gid, "1", which, "branch:" + participant.branch(),
                    Payloads.write(which == Operation.ACTION ? List.of(seat) : seat), Duration.ofSeconds(30));
        }

        List<BranchRequest> prepare(Consumer<List<Integer>> hook) {
            office.jdbc.update("delete from effects");
            office.invocations.clear();
            office.hook = hook;
            return Stream.of(1, 2, 3).map(seat -> {
                String gid = UUID.randomUUID().toString();
                if (operation != Operation.ACTION) {
                    participant.call(request(gid, Operation.TRY, seat));
                }
                return request(gid, operation, seat);
            }).toList();
        }

        Set<BranchRequest> batch(List<BranchRequest> requests) {
            return Objects.requireNonNull(participant.batches(operation)).run(requests);
        }

        void expectBatch(Consumer<List<Integer>> hook) {
            deliver(hook, true);
            assertThat(office.invocations).containsExactly(List.of(1, 2, 3));
        }

        void expectSingles(Consumer<List<Integer>> hook) {
            deliver(hook, false);
            assertThat(office.invocations).endsWith(List.of(1), List.of(2), List.of(3));
        }

        /** Then delivers all singly, as after a lost response. */
        private void deliver(Consumer<List<Integer>> hook, boolean commits) {
            List<BranchRequest> requests = prepare(hook);
            assertThat(batch(requests)).as("%s in a batch", operation).hasSize(commits ? 3 : 0);
            assertThat(requests.stream().map(participant::call)).containsOnly(new Answer.Done(commits, null));
            assertThat(office.effects()).containsExactly(1, 2, 3);
        }
    }
}
