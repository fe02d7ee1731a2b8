package io.holdfast.agent.setting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WaiverTest {

    @Test
    void aTableHasOneOwner() {
        String property = Waiver.OWNED_TABLES.property();
        try {
            System.setProperty(property, "Entry:Account, entry_note:account");
            Waiver.validate();
            assertThat(Waiver.ownerOf("entry")).contains("account");
            System.setProperty(property, "entry:account, Entry:ledger");
            assertThatThrownBy(Waiver::validate).hasMessageContainingAll("entry:account", "one entry per table");
        } finally {
            System.clearProperty(property);
        }
    }

    @ParameterizedTest
    @CsvSource({"OWNED_TABLES, entry", "OWNED_TABLES, account:Account", "OWNED_TABLES, shop.entry:account",
            "UNMANAGED_TABLES, *", "UNMANAGED_HOSTS, http://mail", "UNMANAGED_HOSTS, *.example",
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
