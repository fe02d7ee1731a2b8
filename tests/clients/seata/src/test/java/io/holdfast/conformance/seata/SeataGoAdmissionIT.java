package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How a server with its default guards recognises the Go client, whichever of its messages a node receives. */
@Tag("nightly")
class SeataGoAdmissionIT {

    private static Server server;

    @BeforeAll
    static void start() throws Exception {
        server = Server.launch("{}").awaitReady();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void actionIsRefusedAlthoughItsClientRegisteredLikeJava() throws Exception {
        try (RawClient launcher = RawClient.java(server, "launcher"); RawClient go = new RawClient(server)) {
            go.call(Requests.registerResource("1.5.2", "go", "stock"));

            assertThat(go.call(Requests.branch(launcher.begin(), Requests.TCC, "stock", "")).isSuccess()).isFalse();
        }
    }

    @Test
    void databaseThatIsAlreadyOpenKeepsItsBranches() throws Exception {
        try (RawClient launcher = RawClient.java(server, "launcher"); RawClient go = RawClient.go(server, "running")) {
            assertThat(go.call(Requests.begin()).isSuccess()).isFalse();

            assertThat(go.call(
                    Requests.branch(launcher.begin(), Requests.AT, "app:@tcp(db.invalid:3306)/shop", "ACCOUNT:1;"))
                    .isSuccess()).isTrue();
        }
    }
}
