package io.holdfast.agent.persistence;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.takesArgument;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Refuses writes to cached entities and collections, and bypasses the query cache where it may be wrong. Thread-safe. */
final class HibernateCaches {

    private static final String ACTIONS = "org.hibernate.action.internal.";
    private static final String TIMESTAMPS = "org.hibernate.cache.internal.TimestampsCacheEnabledImpl";
    /** The mapped tables that global transactions have written. Their decisions invalidate no cached query. */
    private static final Set<Object> WRITTEN = ConcurrentHashMap.newKeySet();

    private HibernateCaches() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(namedOneOf(ACTIONS + "EntityInsertAction", ACTIONS + "EntityIdentityInsertAction",
                        ACTIONS + "EntityUpdateAction", ACTIONS + "EntityDeleteAction"), named("execute"),
                        HibernateCaches::writeEntity),
                Hook.on(named(ACTIONS + "CollectionAction"), named("beforeExecutions"),
                        HibernateCaches::writeCollection),
                // Only a queued action unlocks its cache regions, so the refusal comes afterwards.
                Hook.on(named("org.hibernate.engine.spi.ActionQueue"),
                        named("addAction").and(takesArgument(0, named(ACTIONS + "BulkOperationCleanupAction"))),
                        call -> CacheRules.writesCanBeUndone() ? () -> writeInBulk(call.argument(0)) : null),
                Hook.on(named(TIMESTAMPS), named("preInvalidate"), HibernateCaches::writeTables),
                Hook.on(named(TIMESTAMPS), named("isUpToDate"), HibernateCaches::validateQuery));
    }

    private static @Nullable Completion writeEntity(Call call) {
        if (CacheRules.writesCanBeUndone()) {
            Object persister = Members.get(call.target(), "getPersister");
            if ((Boolean) Members.get(persister, "canWriteToCache")
                    || (Boolean) Members.get(persister, "hasNaturalIdCache")) {
                throw CacheRules.refuseWrite("a write to " + Members.get(persister, "getEntityName"));
            }
        }
        return null;
    }

    private static @Nullable Completion writeCollection(Call call) {
        if (CacheRules.writesCanBeUndone()) {
            Object persister = Members.get(call.target(), "getPersister");
            if ((Boolean) Members.get(persister, "hasCache")) {
                throw CacheRules.refuseWrite("a write to " + Members.get(persister, "getRole"));
            }
        }
        return null;
    }

    private static void writeInBulk(Object action) {
        requireReadOnly(action, "entityCleanups", "cacheAccess");
        requireReadOnly(action, "collectionCleanups", "cacheAccess");
        requireReadOnly(action, "naturalIdCleanups", "naturalIdCacheAccess");
    }

    /** A native statement that declares no tables evicts all regions, including those of reference data. */
    private static void requireReadOnly(Object action, String cleanups, String accessField) {
        for (Object cleanup : (Collection<?>) Objects.requireNonNull(Members.field(action, cleanups))) {
            Object access = Objects.requireNonNull(Members.field(cleanup, accessField));
            if (!((Enum<?>) Members.get(access, "getAccessType")).name().equals("READ_ONLY")) {
                throw CacheRules
                        .refuseWrite("a bulk statement on " + Members.get(Members.get(access, "getRegion"), "getName")
                                + ", or a native one without addSynchronizedQuerySpace(),");
            }
        }
    }

    private static @Nullable Completion writeTables(Call call) {
        if (CacheRules.writesCanBeUndone()) {
            WRITTEN.addAll(tables(call));
        }
        return null;
    }

    /** The lock mode of a query is unknown here, so any query may be a locking read. */
    private static @Nullable Completion validateQuery(Call call) {
        if (CacheRules.reliesOnLocks() || !Collections.disjoint(WRITTEN, tables(call))) {
            call.returnInstead(false);
        }
        return null;
    }

    private static Collection<?> tables(Call call) {
        Object tables = call.argument(0);
        return tables instanceof Collection ? (Collection<?>) tables : Arrays.asList((Object[]) tables);
    }
}
