package io.holdfast.seata.translation;

import io.holdfast.core.KindTerms;
import io.holdfast.seata.session.Client;
import java.util.Set;

/**
 * How requests become commands.
 *
 * @param lockWaitMillis how long one request waits for row locks
 * @param isSequential   see {@link KindTerms.Managed}
 */
public record TranslationOptions(DatabaseAliases aliases, int lockWaitMillis, boolean isSequential,
        Set<Risk> acceptedRisks) {

    public TranslationOptions {
        acceptedRisks = Set.copyOf(acceptedRisks);
    }

    public boolean accepts(Risk risk) {
        return acceptedRisks.contains(risk);
    }

    /** Whether the client may begin transactions and complete branches. */
    public boolean admits(Client client) {
        return client.hasAgent() || acceptedRisks.stream().anyMatch(Risk::enablesMode);
    }
}
