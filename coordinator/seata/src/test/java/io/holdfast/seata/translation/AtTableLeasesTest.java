package io.holdfast.seata.translation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.StoredValue;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AtTableLeasesTest {

    private static final StoredValue LIST = new StoredValue("tables", "/shop", "Wcart\n", 1, 0, 0);

    private final AtomicLong nanos = new AtomicLong(-5);
    private final AtomicLong wallMillis = new AtomicLong();
    private final AtTableLeases leases = new AtTableLeases(nanos::get, () -> -5,
            () -> Instant.ofEpochMilli(wallMillis.get()));

    private void elapse(int seconds) {
        nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
    }

    @Test
    void jumpOfTheWallClockDoesNotEndALease() {
        elapse(60);
        leases.grant("/shop", "cart");
        leases.observe(LIST);
        elapse(1);
        wallMillis.set(Duration.ofDays(30).toMillis());

        assertThat(leases.remainingMillis(LIST, "cart")).isEqualTo(3_000);
        assertThat(leases.remainingMillis(LIST, "wallet")).isZero();
    }

    @Test
    void leaseAfterTheChangeDelaysNoWriter() {
        leases.observe(LIST);
        elapse(60);
        leases.grant("/shop", "cart");

        assertThat(leases.remainingMillis(LIST, "cart")).isZero();
    }

    @Test
    void newLeaderWaitsDespiteAClockThatIsAhead() {
        wallMillis.set(Duration.ofHours(14).toMillis());

        assertThat(leases.remainingMillis(LIST, "cart")).isEqualTo(4_000);
    }

    @Test
    void newLeaderDoesNotWaitForAnOldList() {
        wallMillis.set(Duration.ofDays(2).toMillis());

        assertThat(leases.remainingMillis(LIST, "cart")).isZero();
    }
}
