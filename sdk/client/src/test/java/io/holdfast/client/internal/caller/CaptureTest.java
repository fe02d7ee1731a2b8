package io.holdfast.client.internal.caller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import io.holdfast.client.internal.Surroundings;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CaptureTest {

    /** Refuses missing values, as a record of Kotlin does. */
    record Fee(String payer, UUID id, LocalDate due, List<String> notes) {
        Fee {
            Objects.requireNonNull(List.of(payer, id, due, notes));
        }
    }

    @Branch("fees")
    interface Fees {
        @Try
        Fee quote(String order);

        @Confirm
        void charge(Fee fee);

        @Cancel
        void drop(String order);
    }

    private final Fees fees = StandIn.of(Fees.class);

    @Test
    void aLambdaThatUsesAResultIsRefused() {
        assertThatThrownBy(() -> Capture.of(
                () -> Optional.ofNullable(fees.quote("tea")).ifPresent(fee -> fees.quote(fee.payer())),
                contract -> Selection.NONE, Surroundings.NONE)).hasMessageContaining("uses the result");
    }

    @Test
    void aLambdaThatKeepsAResultIsRefused() {
        List<Fee> kept = new ArrayList<>();
        assertThatThrownBy(
                () -> Capture.of(() -> kept.add(fees.quote("tea")), contract -> Selection.NONE, Surroundings.NONE))
                .hasMessageContaining("uses the result");
    }

    @Test
    void aLambdaThatIgnoresItIsAccepted() {
        assertThat(Capture.of(() -> fees.quote("tea"), contract -> Selection.NONE, Surroundings.NONE).input())
                .isEqualTo("tea");
    }
}
