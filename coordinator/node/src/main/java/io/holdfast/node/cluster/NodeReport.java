package io.holdfast.node.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.raft.MemberProgress;
import java.util.ArrayList;
import java.util.List;

/**
 * What a node reports: its own state and, on the leader, the progress of the members.
 *
 * @param serves   whether it takes commands itself
 * @param hasRoom  whether its disk has space for new transactions
 * @param progress of all members; empty unless it leads
 */
public record NodeReport(boolean serves, boolean hasRoom, List<MemberProgress> progress) {

    /** The report of a node without an engine. */
    public static final NodeReport NOTHING = new NodeReport(false, false, List.of());

    private static final String SERVES = "serves";
    private static final String HAS_ROOM = "hasRoom";
    private static final String UP = "up";
    private static final String SILENT = "silentMillis";
    private static final String MISSING = "missingEntries";

    public NodeReport {
        progress = List.copyOf(progress);
    }

    /** @param body the answer of a node about its group */
    static NodeReport read(JsonNode body) {
        String leader = body.path("leader").asText("");
        boolean leads = !leader.isEmpty() && leader.equals(body.path("node").asText());
        List<MemberProgress> progress = new ArrayList<>();
        for (JsonNode member : body.path("members")) {
            if (member.path(UP).isBoolean()) {
                progress.add(new MemberProgress(member.path("id").asText(),
                        member.path(MISSING).asLong(MemberProgress.UNKNOWN), member.path(SILENT).asLong(),
                        member.path(UP).asBoolean()));
            }
        }
        return new NodeReport(leads && body.path(SERVES).asBoolean(), body.path(HAS_ROOM).asBoolean(),
                progress);
    }

    /** Adds the state of the node itself. */
    void writeTo(ObjectNode body) {
        body.put(SERVES, serves).put(HAS_ROOM, hasRoom);
    }

    /** Adds what the leader knows about a member; null for unknown values. */
    static void write(List<MemberProgress> known, String id, ObjectNode member) {
        MemberProgress found = known.stream().filter(each -> each.id().equals(id)).findFirst().orElse(null);
        if (found == null) {
            member.putNull(UP).putNull(SILENT).putNull(MISSING);
            return;
        }
        member.put(UP, found.isUp()).put(SILENT, found.silentMillis());
        if (found.missingEntries() == MemberProgress.UNKNOWN) {
            member.putNull(MISSING);
        } else {
            member.put(MISSING, found.missingEntries());
        }
    }
}
