package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of lock requests, and the names of a database. Resource ids are only names here: nothing connects to them. */
@Tag("nightly")
class SeataLockQueueIT {

    private static final String DATABASE = "jdbc:mysql://db.invalid:3306/shop";
    private static final String PROXY = "jdbc:mysql://proxy.invalid:6033/store";

    private static Server server;

    private final String row = "account:" + Database.newId();
    private RawClient client;

    @BeforeAll
    static void start() throws Exception {
        server = Server.launch("seata:\n  lockWaitMillis: 2000\n  resourceAliases:\n  - " + DATABASE + " " + PROXY)
                .awaitReady();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void connect() throws IOException {
        client = RawClient.withAgent(server, Database.newId());
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
    }

    private int request(String xid, String resource, String lockKey) throws IOException {
        return client.send(Requests.branch(xid, Requests.AT, resource, lockKey));
    }

    // Weakness 7
    @Test
    void waitersGetTheLockInTheOrderOfTheirRequests() throws Exception {
        String holder = client.begin(Requests.AT, DATABASE, row);
        List<String> waiters = List.of(client.begin(), client.begin(), client.begin()).reversed();
        List<Integer> requests = new ArrayList<>();
        for (String waiter : waiters) {
            requests.add(request(waiter, DATABASE, row));
        }

        for (int i = 0; i < waiters.size(); i++) {
            client.send(Requests.commit(holder));
            assertThat(client.response(requests.get(i)).isSuccess()).as("waiter %d has the lock", i).isTrue();
            holder = waiters.get(i);
        }
    }

    // Weakness 7
    @Test
    void requestThatWouldDeadlockIsRefusedAndTheOtherProceeds() throws Exception {
        String first = client.begin(Requests.AT, DATABASE, row + "a");
        String second = client.begin(Requests.AT, DATABASE, row + "b");
        int waiting = request(first, DATABASE, row + "b");

        assertThat(client.response(request(second, DATABASE, row + "a")).failure()).isEqualTo(Received.LOCK_CONFLICT);

        client.send(Requests.commit(second));
        assertThat(client.response(waiting).isSuccess()).isTrue();
    }

    // Without the agent, the retry of a JDBC batch would succeed without writing.
    @Test
    void conflictOfSeveralRowsIsRetryableOnlyWithTheAgent() throws Exception {
        client.begin(Requests.AT, DATABASE, row);
        try (RawClient plain = RawClient.java(server, "plain")) {
            int refused = plain.send(Requests.branch(plain.begin(), Requests.AT, DATABASE, row + ",a"));
            int retryable = request(client.begin(), DATABASE, row + ",b");

            assertThat(plain.response(refused).failure()).isNotEqualTo(Received.LOCK_CONFLICT);
            assertThat(client.response(retryable).failure()).isEqualTo(Received.LOCK_CONFLICT);
        }
    }

    // Weakness 9
    @ParameterizedTest
    @ValueSource(strings = {PROXY, "jdbc:mariadb://db.invalid/shop", "app:secret@tcp(db.invalid:3306)/shop"})
    void namesOfOneDatabaseShareTheirLocks(String otherName) throws Exception {
        client.begin(Requests.AT, DATABASE, row);

        assertThat(
                client.response(request(client.begin(), otherName, row.replace("account", "ACCOUNT") + ";")).failure())
                .isEqualTo(Received.LOCK_CONFLICT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc:mysql://unlisted.invalid/shop", "jdbc:mysql://db.invalid:3307/shop",
            "jdbc:mysql://db.invalid/other", "jdbc:postgresql://db.invalid/shop"})
    void otherDatabasesHaveTheirOwnLocks(String other) throws Exception {
        client.begin(Requests.AT, DATABASE, row);

        assertThat(client.response(request(client.begin(), other, row)).isSuccess()).isTrue();
    }
}
