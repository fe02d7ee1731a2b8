package io.holdfast.agent.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class CapturedHoldersTest {

    private final AtomicLong metric = new AtomicLong();

    private static boolean passesAValue(Runnable work) {
        CapturedHolders holders = new CapturedHolders(work);
        work.run();
        return holders.haveChanged();
    }

    @Test
    void eachKindOfHolderIsCompared() {
        long[] amount = {0};
        AtomicReference<String> id = new AtomicReference<>();
        AtomicLong fee = new AtomicLong();
        List<String> lines = new ArrayList<>();
        Map<String, Integer> result = new HashMap<>();

        assertThat(passesAValue(() -> amount[0] = 40)).isTrue();
        assertThat(passesAValue(() -> id.set("7"))).isTrue();
        assertThat(passesAValue(() -> fee.set(2))).isTrue();
        assertThat(passesAValue(() -> lines.add("book"))).isTrue();
        assertThat(passesAValue(() -> result.put("fee", 2))).isTrue();
    }

    @Test
    void workCanReadItsInputsAndChangeTheFieldsOfItsBean() {
        long[] amounts = {1_000, 2_000};
        AtomicLong limit = new AtomicLong(5_000);
        List<String> lines = List.of("book");

        assertThat(passesAValue(() -> metric.addAndGet(amounts[0] + limit.get() + lines.size()))).isFalse();
    }
}
