package io.holdfast.ingress.view;

import io.holdfast.admin.command.BatchCommand;
import io.holdfast.admin.json.OmitEmpty;
import io.holdfast.admin.notice.Notice;
import java.util.List;

/** The result of a command for many transactions. */
public record BatchView(boolean dryRun, int matched, @RestOnly @OmitEmpty String warning, @OmitEmpty String nextCursor,
        List<String> gids, int applied, @RestOnly @OmitEmpty List<Notice> notices, List<BatchCommand.Refusal> refused) {

    public static BatchView of(BatchCommand.Result result, String warning) {
        return new BatchView(result.dryRun(), result.gids().size(), warning, result.nextCursor(), result.gids(),
                result.applied(), result.notices(), result.refused());
    }
}
