package io.holdfast.server.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.CallPolicy;
import java.util.List;
import org.junit.jupiter.api.Test;

class PreparedTransactionsTest {

    private final PreparedTransactions prepared = new PreparedTransactions();

    @Test
    void onlyWhatIsDueIsAskedAndFindingItAgainChangesNothing() {
        prepared.found("due", 0);
        prepared.found("later", 60_000);
        prepared.found("later", 0);
        prepared.found("sent", 0);
        prepared.forget("sent");

        assertThat(prepared.due(10)).containsExactly("due");
    }

    /** A client that works on it must not be called beside its own work. */
    @Test
    void aClientAtWorkGetsItsTimeAnew() {
        prepared.found("w", 0);
        prepared.alive("w", 60_000);

        assertThat(prepared.due(10)).isEmpty();
    }

    @Test
    void failuresInARowAreCountedUntilItsClientIsAtWork() {
        prepared.found("w", 0);
        assertThat(List.of(prepared.failed("w", CallPolicy.NATIVE), prepared.failed("w", CallPolicy.NATIVE)))
                .containsExactly(1, 2);
        prepared.alive("w", 0);
        assertThat(prepared.failed("w", CallPolicy.NATIVE)).isEqualTo(1);
        assertThat(prepared.due(10)).isEmpty();

        prepared.forget("w");
        assertThat(prepared.failed("w", CallPolicy.NATIVE)).isZero();
    }

    @Test
    void thereIsABound() {
        for (int i = 0; i <= PreparedTransactions.MOST; i++) {
            prepared.found("m" + i, 0);
        }

        assertThat(prepared.due(Integer.MAX_VALUE)).containsExactly("m" + PreparedTransactions.MOST);
    }
}
