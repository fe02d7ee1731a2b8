package io.holdfast.router.internal.journal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class JournalIdTest {

    private static final String ID = "abcdefghijklmnop";

    @Test
    void aGidOfTheRouterNamesItsRow() {
        assertThat(JournalId.ofGid("holdfast-r1-" + ID)).isEqualTo(ID);
        assertThat(JournalId.ofGid("acme:holdfast-r-1-" + ID)).isEqualTo(ID);
    }

    @Test
    void twoGidsOfAnotherProgramHaveTwoRows() {
        assertThat(JournalId.ofGid("order-" + ID)).isNotEqualTo(JournalId.ofGid("pay-" + ID));
    }
}
