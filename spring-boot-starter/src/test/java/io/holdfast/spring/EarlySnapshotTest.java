package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EarlySnapshotTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCallDoesNotExpectTheSnapshotOfAQueryThatItHasCached(boolean isCached) {
        AtomicBoolean isFound = new AtomicBoolean();
        EarlySnapshot snapshot = new EarlySnapshot(() -> isFound.set(true));
        snapshot.beginCall();
        if (isCached) {
            snapshot.beforeCachedQuery();
        }
        snapshot.beforeStatement("select credit from limits");
        snapshot.beforeStatement("select 1 from account for update");

        assertThat(catchThrowable(() -> snapshot.beforeStatement("select sum(cents) from ledger")) != null)
                .isEqualTo(isFound.get()).isEqualTo(isCached);
    }
}
