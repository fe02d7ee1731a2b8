package io.holdfast.move.plan;

import io.holdfast.migration.dtm.DtmSnapshot;
import io.holdfast.migration.settings.KeySource;
import io.holdfast.migration.settings.Keys;
import io.holdfast.router.internal.dtm.DtmDetails;
import io.holdfast.router.internal.dtm.DtmTransaction;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the stored transactions of one flow reveal.
 *
 * @param missingKeys the configured routing keys that none of them supplies
 * @param oldest      the oldest unfinished transaction; null if there is none
 */
public record FlowFindings(List<String> missingKeys, long unfinished, @Nullable Unfinished oldest) {

    /** An unfinished transaction. */
    public record Unfinished(String gid, String status, long ageMillis) {}

    static FlowFindings of(DtmSnapshot snapshot, DtmDetails details, Keys keys) {
        StoredKeys stored = StoredKeys.of(snapshot);
        Map<String, List<KeySource>> sources = new TreeMap<>(
                Map.of("key", keys.key(), "merchant", keys.merchant(), "domain", keys.domain()));
        sources.values().removeIf(key -> key.isEmpty() || stored.maySupply(key));
        DtmTransaction transaction = details.transaction();
        if (!transaction.isOpen()) {
            return new FlowFindings(List.copyOf(sources.keySet()), 0, null);
        }
        long age = snapshot.atMillis() - transaction.begunMillis().orElse(snapshot.atMillis());
        return new FlowFindings(List.copyOf(sources.keySet()), 1,
                new Unfinished(transaction.gid(), transaction.status(), Math.max(0, age)));
    }

    FlowFindings plus(FlowFindings other) {
        boolean isOlder = oldest != null && (other.oldest == null || oldest.ageMillis() >= other.oldest.ageMillis());
        return new FlowFindings(missingKeys.stream().filter(other.missingKeys::contains).toList(),
                unfinished + other.unfinished, isOlder ? oldest : other.oldest);
    }
}
