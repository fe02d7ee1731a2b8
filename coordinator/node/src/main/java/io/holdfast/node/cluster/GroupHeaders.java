package io.holdfast.node.cluster;

import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import io.holdfast.engine.group.GroupId;
import io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/** The node and group that a request from another node is meant for. Its address may lead to a different node. */
public final class GroupHeaders {

    static final AsciiString GROUP = AsciiString.cached("holdfast-group");
    static final AsciiString NODE = AsciiString.cached("holdfast-node");

    private GroupHeaders() {
    }

    /** Names the node and the group that a request is meant for. */
    public static void address(RequestHeadersBuilder request, String node, GroupId group) {
        request.set(NODE, node);
        if (group.isKnown()) {
            request.set(GROUP, group.value().toString());
        }
    }

    /** Why a request is meant for another node; null if it is for this one, or names none. */
    static @Nullable String reason(RequestHeaders request, String self, GroupId own) {
        String node = request.get(NODE, self);
        String group = request.get(GROUP);
        boolean isOwn = group == null || !own.isKnown() || group.equals(own.value().toString());
        return isOwn && node.equals(self)
                ? null
                : "the request is for node " + node + " of cluster " + (group == null ? own : group)
                        + ", but this is node " + self + " of cluster " + own;
    }
}
