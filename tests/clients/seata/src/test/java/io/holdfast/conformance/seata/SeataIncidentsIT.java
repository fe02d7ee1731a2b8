package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The capacity for incidents, and those that concern an application instead of one transaction. */
@Tag("nightly")
class SeataIncidentsIT {

    @Test
    void rollbackThatNeedsAnIncidentFinishesAtTheLimit() throws Exception {
        try (Server full = Server.launch("limits.maxUnfinished: 1").awaitReady();
                RawClient client = RawClient.java(full, "shop")) {
            String xid = client.begin(Requests.TCC, "stock", "");
            client.call(Requests.branch(xid, Requests.AT, "jdbc:postgresql://db.invalid/shop", "stock:1"));
            assertThat(client.call(Requests.begin()).isSuccess()).isFalse();

            client.send(Requests.rollback(xid));
            client.complete(client.nextCall());
            client.complete(client.nextCall());

            eventually(() -> assertThat(client.call(Requests.status(xid)).status()).isEqualTo(Received.ROLLBACKED));
            assertThat(full.get("transactions?parent=" + xid).findValuesAsText("name")).containsExactly("AT_IN_ACTION");
        }
    }
}
