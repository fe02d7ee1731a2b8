package io.holdfast.spring.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class FailureSignsTest {

    record Envelope(int code, String msg) {}

    record Coupon(int code, String status) {}

    record Declined() {}

    @Test
    void onlyAFailureHasASign() {
        assertThat(List.<Object>of(new Envelope(500, "sold out"), new Envelope(-1, ""), new Coupon(1, "SOLD_OUT"),
                new Declined(), "FAIL"))
                .allMatch(result -> FailureSigns.in(result).isPresent());
        assertThat(List.<Object>of(new Envelope(200, "ok"), new Envelope(0, ""), new Coupon(500, "HELD"), "hold-1"))
                .noneMatch(result -> FailureSigns.in(result).isPresent());
    }
}
