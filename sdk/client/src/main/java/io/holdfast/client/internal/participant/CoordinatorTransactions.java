package io.holdfast.client.internal.participant;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.client.internal.link.Lifecycle;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.RefusedException;
import io.holdfast.fence.OpenTransactions;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/** Answers the clean-up of fences. The coordinator never deletes an unfinished transaction, so an unknown one has finished. */
public record CoordinatorTransactions(Link link) implements OpenTransactions.Source {

    @Override
    public boolean isOpen(String gid) {
        // A shared table also has the rows of other tenants, whose transactions are hidden from this token.
        String tenant = link.identity().tenant(Link.ANSWER_LIMIT);
        if (tenant != null && !TenantNames.owns(tenant, gid)) {
            return true;
        }
        try {
            return !link.find(gid).state().isFinished();
        } catch (RefusedException e) {
            // The coordinator cannot have a transaction with a gid that it does not accept.
            if (e.code() == ErrorCode.INVALID) {
                return false;
            }
            if (e.code() == ErrorCode.NOT_FOUND) {
                // The tenant may not have been known above.
                return !link.identity().canSee(gid);
            }
            throw e;
        }
    }

    @Override
    public Set<String> openAmong(Set<String> gids) {
        String tenant = link.identity().tenant(Link.ANSWER_LIMIT);
        Map<String, Lifecycle> found = link
                .findAll(gids.stream().filter(gid -> tenant == null || TenantNames.owns(tenant, gid)).toList());
        return gids.stream().filter(gid -> {
            Lifecycle lifecycle = found.get(gid);
            return lifecycle == null ? isOpen(gid) : switch (lifecycle) {
                case OPEN -> true;
                case FINISHED -> false;
                case UNKNOWN -> !link.identity().canSee(gid);
            };
        }).collect(Collectors.toSet());
    }

    @Override
    public boolean isOlderThan(String gid, Duration age) {
        return hasAge(gid, millis -> millis >= age.toMillis());
    }

    @Override
    public boolean isYoungerThan(String gid, Duration age) {
        return hasAge(gid, millis -> millis < age.toMillis());
    }

    private boolean hasAge(String gid, LongPredicate millis) {
        try {
            return millis.test(link.wallMillis() - link.timeline(gid).beganMillis());
        } catch (RefusedException e) {
            if (e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.INVALID) {
                return false;
            }
            throw e;
        }
    }
}
