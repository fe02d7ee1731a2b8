package io.holdfast.agent.setting;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WaiverTest {

    @ParameterizedTest
    @CsvSource({"OWNED_TABLES, entry", "OWNED_TABLES, account:Account", "OWNED_TABLES, shop.entry:account",
            "UNMANAGED_TABLES, *",
            "UNLOCKED_TABLES, log_*"})
    void malformedEntryIsNamed(Waiver waiver, String entry) {
        System.setProperty(waiver.property(), entry);
        try {
            assertThatThrownBy(Waiver::validate).hasMessageContainingAll(waiver.property(), entry, "allowed");
        } finally {
            System.clearProperty(waiver.property());
        }
    }
}
