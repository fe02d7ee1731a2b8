package io.holdfast.engine;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.core.Core;
import io.holdfast.core.Entry;
import io.holdfast.engine.codec.EntryWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplayTest {

    @Test
    void logOfAnotherHistoryIsRefused() throws StorageException {
        Core core = new Core();
        var unused = core.step(new Entry(1, 10, 5_000, List.of()));
        Replay replay = new Replay(Core.restore(core.snapshot().header()).core());

        replay.requireSameHistory(new EntryWriter().write(10, 5_000, List.of()));

        assertThatThrownBy(() -> replay.requireSameHistory(new EntryWriter().write(10, 9_000, List.of())))
                .hasMessageContaining("different versions of entry 1");
    }
}
