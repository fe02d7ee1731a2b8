package io.holdfast.delivery.branch;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.internal.BranchAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AbsentServicesTest {
    private long now = Long.MAX_VALUE - 1_000;
    private final AbsentServices absent = new AbsentServices(() -> now);
    private final BranchAddress stock = new BranchAddress("stock", "");

    private void pass(int seconds) {
        now += TimeUnit.SECONDS.toNanos(seconds);
    }

    @Test
    void whileTheFirstServicesConnectAnyMayCome() {
        assertThat(absent.mayCome(stock)).as("none is here").isTrue();
        absent.came();
        pass(4);
        absent.came();
        assertThat(absent.mayCome(stock)).isTrue();
        pass(2);
        assertThat(absent.mayCome(stock)).as("the others are here: this name may be wrong").isFalse();
    }

    @Test
    void aServiceThatHasLeftMayComeBack() {
        absent.came();
        absent.came();
        pass(100);
        absent.left(List.of(stock));
        pass(29);
        assertThat(absent.mayCome(stock)).isTrue();
        assertThat(absent.mayCome(new BranchAddress("bank", ""))).isFalse();
        pass(2);
        assertThat(absent.mayCome(stock)).isFalse();
        absent.left(List.of());
        assertThat(absent.mayCome(new BranchAddress("bank", ""))).as("none is left").isTrue();
    }
}
