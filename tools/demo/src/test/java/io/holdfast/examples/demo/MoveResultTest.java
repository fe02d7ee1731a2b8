package io.holdfast.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MoveResultTest {

    @Test
    void whatTheOldEngineBrokeIsNamedAsItsOwn() {
        List<String> faults = List.of("old-7-1-x: stopped half way: branch 02 was never compensated");

        assertThat(new MoveResult("drain", 6, 1, 0, 0, 10, 10, faults).failures()).singleElement().asString()
                .startsWith("the old engine violated its guarantees").endsWith("branch 02 was never compensated");
        assertThat(new MoveResult("drain", 6, 1, 0, 0, 10, 10, List.of()).failures()).isEmpty();
    }
}
