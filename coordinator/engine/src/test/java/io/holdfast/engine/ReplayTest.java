package io.holdfast.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.core.Command;
import io.holdfast.core.Core;
import io.holdfast.core.Entry;
import io.holdfast.engine.codec.CommandEncoder;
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

    @Test
    void restoredLogIsAcceptedOnlyWithItsOwnBackup() throws StorageException {
        assertThat(bootAfterSnapshot(3, 10, 1_000_003)).isEqualTo(1_000_003);

        assertThatThrownBy(() -> bootAfterSnapshot(3, 11, 1_000_003)).hasMessageContaining("different backups");
        assertThatThrownBy(() -> bootAfterSnapshot(3, 10, 2_000_004)).hasMessageContaining("different backups");
    }

    @Test
    void restartOfARestoredServerIsNotMistakenForARestore() throws StorageException {
        assertThat(bootAfterSnapshot(1_000_003, 11, 1_000_004)).isEqualTo(1_000_004);
    }

    /** Replays a boot entry on a snapshot taken at engine time 10, and returns the resulting boot number. */
    private static long bootAfterSnapshot(long snapshotBoot, long nowMillis, long boot) throws StorageException {
        Core core = new Core();
        var unused = core.step(new Entry(1, 10, 5_000, List.of(new Command.Boot(snapshotBoot, 7, core.limits()))));
        var unusedToo = new Replay(core).apply(2, new EntryWriter().write(nowMillis, 9_000,
                List.of(CommandEncoder.encode(new Command.Boot(boot, 8, core.limits())))));
        return core.bootNumber();
    }
}
