package io.holdfast.admission.settings;

import io.holdfast.auth.Principal;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A limit on new transactions, with Sentinel's field names.
 *
 * @param resource a token name or {@link #ANY_RESOURCE}
 * @param limitApp a tenant, {@link #DEFAULT_APP} or {@link #OTHER_APP}
 */
public record FlowRule(String resource, String limitApp, Grade grade, double count, ControlBehavior controlBehavior,
        int warmUpPeriodSec, int maxQueueingTimeMs) {

    public static final String ANY_RESOURCE = "*";
    /** All tenants share one limit. */
    public static final String DEFAULT_APP = "default";
    /** Each tenant that no other rule names has its own limit. */
    public static final String OTHER_APP = "other";

    /** The quantity to limit, in the order of Sentinel's numeric codes. */
    public enum Grade {
        THREAD, QPS
    }

    /** How a rate is enforced, in the order of Sentinel's numeric codes. */
    public enum ControlBehavior {
        DEFAULT, WARM_UP, RATE_LIMITER, WARM_UP_RATE_LIMITER;

        public boolean warmsUp() {
            return this == WARM_UP || this == WARM_UP_RATE_LIMITER;
        }

        public boolean queues() {
            return this == RATE_LIMITER || this == WARM_UP_RATE_LIMITER;
        }
    }

    /** Whether {@link #resource} can match a caller. */
    public boolean namesCaller(Predicate<String> isCaller) {
        return resource.equals(ANY_RESOURCE) || Principal.RESERVED_NAMES.contains(resource) || isCaller.test(resource);
    }

    /** Whether {@link #limitApp} can match a transaction. */
    public boolean namesTenant(Set<String> tenants) {
        return limitApp.equals(DEFAULT_APP) || limitApp.equals(OTHER_APP) || tenants.contains(limitApp);
    }

    /** The name of the token that the rule limits; null for all. */
    public @Nullable String token() {
        return resource.equals(ANY_RESOURCE) ? null : resource;
    }

    /** Whether the rules limit the same thing, each for its own {@link #limitApp}. */
    public boolean isSiblingOf(FlowRule other) {
        return resource.equals(other.resource) && grade == other.grade;
    }

    /** Returns the name, which is unique within a document. */
    public String name() {
        return resource + "/" + limitApp + "/" + grade;
    }
}
