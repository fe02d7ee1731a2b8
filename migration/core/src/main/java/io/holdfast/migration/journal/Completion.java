package io.holdfast.migration.journal;

import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.Origin;
import io.holdfast.router.internal.journal.RulesTable;
import io.holdfast.router.internal.journal.Statements;
import io.holdfast.router.rules.Rule;
import io.holdfast.router.rules.Rules;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * A successful {@code finish}. It is stored as a revision that repeats the rules, and holds until they send traffic elsewhere.
 *
 * @param idleSinceMillis no transaction began on a source between this time and the check, by the journal's clock
 */
public record Completion(long idleSinceMillis, long atMillis) {

    /** Returns the completion that is in effect. */
    public static Optional<Completion> read(Database database, String service) {
        RulesTable rules = new RulesTable(database, service);
        return rules.revisions().stream().filter(row -> row.origin() == Origin.FINISH).findFirst()
                .filter(row -> documentsChangedSince(database, service, row.number()).stream().allMatch(
                        later -> keepsSourcesIdle(Rules.parse(rules.document(row.number())), Rules.parse(later))))
                .map(row -> new Completion(row.idleSinceMillis(), row.changedAtMillis()));
    }

    private static Set<String> documentsChangedSince(Database database, String service, long revision) {
        return new Statements(database, Statements.BACKGROUND_TIMEOUT).column("select r.document from holdfast_rules f"
                + " join holdfast_rules r on r.service = f.service and r.revision > f.revision"
                + " and r.document <> f.document where f.service = ? and f.revision = ?", service, revision);
    }

    private static boolean keepsSourcesIdle(Rules finished, Rules later) {
        return Objects.equals(later.fallback(), finished.fallback()) && later.rules().stream().map(Rule::share)
                .allMatch(share -> share.weight() == 0 || share.upstream().equals(finished.fallback()));
    }
}
