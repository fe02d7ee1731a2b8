package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.spring.internal.transaction.EarlySnapshot;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EarlySnapshotTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCallDoesNotExpectTheSnapshotOfAQueryThatItHasCached(boolean isCached) {
        EarlySnapshot snapshot = new EarlySnapshot(EarlySnapshot.HidesRowsException::new);
        snapshot.beginCall();
        if (isCached) {
            snapshot.beforeCachedQuery();
        }
        snapshot.beforeStatement("select credit from limits");
        snapshot.beforeStatement("select 1 from account for update");

        assertThat(catchThrowable(() -> snapshot.beforeStatement("select sum(cents) from ledger")) != null)
                .isEqualTo(isCached);
    }

    @ParameterizedTest
    @CsvSource({"select price_of(1), , true", "{call get_price(1)}, , true", "select now(), , false",
            "select last_insert_id(), , false", "select cents from price, select now() from dual, true",
            "select cents from price, select cents from price, false"})
    void aRoutineMayTakeTheSnapshotAndTheClockDoesNot(String beforeCall, @Nullable String beforeLock, boolean isFound) {
        EarlySnapshot snapshot = new EarlySnapshot(EarlySnapshot.HidesRowsException::new);
        snapshot.beforeStatement(beforeCall);
        snapshot.beginCall();
        if (beforeLock != null) {
            snapshot.beforeStatement(beforeLock);
        }
        snapshot.beforeStatement("select 1 from account for update");

        assertThat(catchThrowable(() -> snapshot.beforeStatement("select sum(cents) from ledger")) != null)
                .isEqualTo(isFound);
    }
}
