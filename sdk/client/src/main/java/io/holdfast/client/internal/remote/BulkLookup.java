package io.holdfast.client.internal.remote;

import io.holdfast.api.ErrorCode;
import io.holdfast.client.internal.link.Lifecycle;
import io.holdfast.client.internal.link.Link;
import io.holdfast.rpc.v1.StreamReply;
import io.holdfast.rpc.v1.StreamRequest;
import io.holdfast.rpc.v1.WaitRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Implements {@link Link#findAll} on a request stream. */
final class BulkLookup {

    /** The requests of live transactions wait behind no more lookups than this. */
    private static final int PER_FRAME = 100;

    private BulkLookup() {
    }

    static Map<String, Lifecycle> on(RequestStream stream, List<String> gids) {
        Map<String, Lifecycle> found = new HashMap<>();
        try {
            // After a frame with a failure, a single lookup retries it or reports the cause.
            for (int from = 0; from < gids.size() && found.size() == from; from += PER_FRAME) {
                List<String> part = gids.subList(from, Math.min(gids.size(), from + PER_FRAME));
                List<@Nullable StreamReply> replies = stream.askAll(part.stream().map(BulkLookup::request).toList(),
                        Link.ANSWER_LIMIT);
                for (int i = 0; i < part.size(); i++) {
                    Lifecycle lifecycle = lifecycleOf(replies.get(i));
                    if (lifecycle != null) {
                        found.put(part.get(i), lifecycle);
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return found;
    }

    private static StreamRequest.Builder request(String gid) {
        return StreamRequest.newBuilder().setWait(WaitRequest.newBuilder().setGid(gid).setTimeoutMillis(0));
    }

    private static @Nullable Lifecycle lifecycleOf(@Nullable StreamReply reply) {
        if (reply == null) {
            return null;
        }
        if (reply.hasStatus()) {
            return reply.getStatus().getFinished() ? Lifecycle.FINISHED : Lifecycle.OPEN;
        }
        return ErrorCode.NOT_FOUND.wireName().equals(reply.getError().getCode()) ? Lifecycle.UNKNOWN : null;
    }
}
