package io.holdfast.move;

import io.holdfast.config.ConfigException;
import io.holdfast.migration.MigrationException;
import io.holdfast.migration.settings.MoveFile;
import io.holdfast.move.data.Evidence;
import io.holdfast.move.data.OpenRow;
import io.holdfast.router.journal.JournalException;
import java.nio.file.Path;
import java.util.List;

/**
 * The requests of a migration that need manual review.
 *
 * @param gids      the oldest of them
 * @param isCurrent false if the migration is unfinished and no controller looks for mismatches
 */
public record MigrationReview(long mismatches, List<String> gids, boolean isCurrent) {

    private static final int MAX_GIDS = 10_000;

    /** @throws MigrationException if the settings file or the journal cannot be read */
    public static MigrationReview read(Path file) {
        try (Context context = new Context(MoveFile.read(file), System::getenv)) {
            Evidence evidence = context.evidence();
            return new MigrationReview(evidence.mismatches(context.settings().fresh().name()).all(),
                    evidence.problems(MAX_GIDS).stream().map(OpenRow::gid).toList(),
                    evidence.guard().isAlive() || context.isFinished());
        } catch (ConfigException | JournalException e) {
            throw new MigrationException(String.valueOf(e.getMessage()));
        }
    }
}
