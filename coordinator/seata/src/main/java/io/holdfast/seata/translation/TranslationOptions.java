package io.holdfast.seata.translation;

import io.holdfast.core.KindTerms;

/**
 * How requests become commands.
 *
 * @param lockWaitMillis how long one request waits for row locks
 * @param isSequential   see {@link KindTerms.Managed}
 * @param requiresAgent  whether Java clients without the agent are refused
 */
public record TranslationOptions(DatabaseAliases aliases, int lockWaitMillis, boolean isSequential,
        boolean requiresAgent) {}
