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

    @Test
    void aTryCanReadBackTheRowThatItHasUpdated() {
        EarlySnapshot snapshot = EarlySnapshot.ofCaller(ArithmeticException::new);
        snapshot.beforeStatement("update item set free = free - ? where id = ? and free >= ?");
        snapshot.beforeStatement("select i1_0.free from item i1_0 where i1_0.id=?");
        snapshot.beforeStatement("SELECT * FROM item WHERE id = ?");
        for (String other : new String[]{"select * from item where shop = ?", "select sum(free) from item where id = ?",
                "select * from booking where id = ?"}) {
            assertThatThrownBy(() -> snapshot.beforeStatement(other)).isInstanceOf(ArithmeticException.class);
        }
    }
}
