package io.holdfast.admission.tenant;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.admission.step.Chain;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.protocol.dtm.DtmNamespaces;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Restricts a command to the tenant of its caller. A foreign ID never reaches the engine, so the response does not reveal whether it exists. */
record TenantCommands(String tenant, RoutingCheck routing, Chain chain) {

    CompletableFuture<Reply> admit(Command command) {
        return switch (command) {
            case Command.Begin begin -> begin(begin);
            case Command.OfKind change -> submitIfOwned(change.gid(), command);
            case Command.Operate operate -> submitIfOwned(operate.gid(), command);
            case Command.Heartbeat heartbeat -> heartbeat(heartbeat);
            case Command.PutValue put when put.namespace().equals(DtmNamespaces.TOPICS) ->
                owns(put.key()) ? chain.proceed(put) : forbidden("topic", put.key());
            default -> completedFuture(Reply.refused(ErrorCode.FORBIDDEN,
                    "this operation affects the whole server and requires a token without a tenant", null));
        };
    }

    private CompletableFuture<Reply> submitIfOwned(String gid, Command command) {
        return owns(gid) ? submitChecked(command) : completedFuture(Reply.notFound(gid));
    }

    private CompletableFuture<Reply> begin(Command.Begin begin) {
        if (!owns(begin.gid())) {
            return forbidden("gid", begin.gid());
        }
        String key = begin.attributes().businessKey();
        if (key.isEmpty()) {
            return submitChecked(begin);
        }
        if (!owns(key) && !(begin.attributes().isOfDtm() && key.equals(DtmIds.businessKey(begin.gid())))) {
            return forbidden("business key", key);
        }
        return submitChecked(begin).thenApply(reply -> hideForeignHolder(key, reply));
    }

    private CompletableFuture<Reply> submitChecked(Command command) {
        String refusal = routing.refusal(command);
        return refusal == null
                ? chain.proceed(command)
                : completedFuture(Reply.refused(ErrorCode.FORBIDDEN, refusal, null));
    }

    /** A caller without a tenant may have given this tenant's business key to a foreign gid. */
    private Reply hideForeignHolder(String key, Reply reply) {
        Transaction holder = switch (reply.ofTransaction()) {
            case Reply.Done done -> done.transaction();
            case Reply.Refused refused -> refused.transaction();
        };
        return holder == null || owns(holder.gid())
                ? reply
                : Reply.refused(ErrorCode.BUSINESS_KEY_CONFLICT,
                        "business key " + key + " is in use by a transaction outside tenant " + tenant, null);
    }

    private CompletableFuture<Reply> heartbeat(Command.Heartbeat heartbeat) {
        List<String> gids = heartbeat.gids();
        List<String> owned = gids.stream().filter(this::owns).toList();
        if (owned.isEmpty()) {
            return completedFuture(new Reply.Alive(0, gids));
        }
        return chain.proceed(new Command.Heartbeat(owned)).thenApply(reply -> {
            if (owned.size() < gids.size() && reply instanceof Reply.Alive alive) {
                Set<String> ignored = Set.copyOf(alive.ignored());
                return new Reply.Alive(alive.noted(),
                        gids.stream().filter(gid -> !owns(gid) || ignored.contains(gid)).toList());
            }
            return reply;
        });
    }

    private CompletableFuture<Reply> forbidden(String field, String id) {
        return completedFuture(Reply.refused(ErrorCode.FORBIDDEN, field + " " + id + " does not belong to tenant "
                + tenant + "; allowed: a " + field + " that starts with \"" + TenantNames.prefix(tenant) + '"', null));
    }

    private boolean owns(String id) {
        return TenantNames.owns(tenant, id);
    }
}
