package io.holdfast.move;

import io.holdfast.migration.GidRules;
import io.holdfast.migration.MigrationException;
import io.holdfast.migration.dtm.GidExpiry;
import io.holdfast.migration.settings.TimeText;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The last step of {@code finish} and {@code switch}, which prepares Holdfast for the direct clients of an idle dtm. */
final class HandoverOptions {

    private static final int MAX_NAMED = 100;

    @Option(names = "--accept-conflicts", description = "Keeps Holdfast's transactions and topics where they conflict with dtm's. Review the reported conflicts first.")
    private boolean acceptsConflicts;

    @Option(names = "--gid-expiry", paramLabel = "TIME", converter = ExpiryConverter.class, description = "How long dtm on Redis or BoltDB remembers a finished gid, or 'never' if no client reuses one. Holdfast rejects older gids. Default: an estimate.")
    private @Nullable GidExpiry gidExpiry;

    static final class ExpiryConverter implements ITypeConverter<GidExpiry> {

        @Override
        public GidExpiry convert(String text) {
            try {
                return text.equals("never")
                        ? GidExpiry.NEVER
                        : new GidExpiry(Math.min(GidExpiry.NEVER.seconds(),
                                TimeText.parse(text, Duration.ofSeconds(1)).toSeconds()), false);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage() + ", or never");
            }
        }
    }

    boolean hasGidExpiry() {
        return gidExpiry != null;
    }

    boolean acceptsConflicts() {
        return acceptsConflicts;
    }

    /** Copies the outcomes. Returns the lines that report it. */
    List<String> handOver(String sourceName, DtmClient source, List<DtmClient> targets) throws EngineException {
        GidRules.copyCase(source, targets);
        Optional<GidExpiry> expiry = GidRules.storeExpiry(sourceName,
                gidExpiry == null ? GidExpiry.of(source) : Optional.of(gidExpiry), targets);
        OutcomeCopy.Result result = new OutcomeCopy(source, targets).run();
        if (!result.conflicts().isEmpty() && !acceptsConflicts) {
            throw new MigrationException("gids that belong to different transactions on dtm and on Holdfast ("
                    + result.conflicts().size()
                    + (result.conflicts().size() < OutcomeCopy.MAX_CONFLICTS ? "" : " or more") + "): "
                    + String.join(", ", result.conflicts().stream().limit(MAX_NAMED).toList())
                    + ". A retry would get Holdfast's outcome. Platforms with overlapping gids need separate Holdfast servers."
                    + " Otherwise review the business data, then pass --accept-conflicts");
        }
        if (!result.shadowed().isEmpty() && !acceptsConflicts) {
            throw new MigrationException(
                    "dtm on BoltDB may have skipped calls of these finished transactions, because each gid is a prefix of another ("
                            + result.shadowed().size() + "): "
                            + String.join(", ", result.shadowed().stream().limit(MAX_NAMED).toList())
                            + ". Review their business data, then pass --accept-conflicts");
        }
        return Stream.concat(Stream.of(
                "New outcomes copied from " + source.url() + ": " + result.copied()
                        + ". Holdfast does not run a retry of these gids again."
                        + (result.expired() == 0
                                ? ""
                                : " Not copied, because they ended before its retention period: " + result.expired()
                                        + ".")),
                expiry.map(GidExpiry::text).stream()).toList();
    }
}
