package io.holdfast.spring.internal.transaction;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class EarlySnapshotTest {

    @Test
    void aQueryOfATryDoesNotRenewTheSnapshotOfItsCaller() {
        EarlySnapshot snapshot = EarlySnapshot.ofCaller(ArithmeticException::new);
        snapshot.beforeStatement("select * from settings");
        snapshot.beforeStatement("select * from item where id = 1 for update");

        assertThatThrownBy(() -> snapshot.beforeStatement("select count(*) from booking"))
                .isInstanceOf(ArithmeticException.class);
    }
}
