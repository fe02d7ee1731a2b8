package io.holdfast.move.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.router.internal.journal.RowState;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The table of docs/migration/reference.md, cell by cell. */
class ActionTest {

    private static String line(@Nullable RowState row) {
        return Arrays.stream(RecordState.values()).map(found -> Action.of(row, found).name().toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(" "));
    }

    @Test
    void whatFollowsFromRowAndRecord() {
        assertThat(line(null)).isEqualTo("nothing adopt adopt nothing adopt adopt");
        for (RowState open : List.of(RowState.WRITING, RowState.VERIFYING, RowState.RETRY_VERIFY)) {
            assertThat(line(open)).as(open.name()).isEqualTo("void wait close wait close close");
        }
        assertThat(line(RowState.COMMITTED)).isEqualTo("review review compare nothing nothing review");
        assertThat(line(RowState.ROLLED_BACK)).isEqualTo("nothing review compare nothing review nothing");
    }
}
