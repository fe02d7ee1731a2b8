package io.holdfast.engine.group;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Identifies the group that a node belongs to. A group gets its id when it is founded and keeps it for ever. Nodes of
 * different groups refuse each other, whatever their names and addresses are.
 *
 * @param value the id
 */
public record GroupId(UUID value) {

    /** The id that every group had in Ratis before groups had ids of their own. */
    private static final UUID COMMON = UUID.nameUUIDFromBytes("holdfast".getBytes(StandardCharsets.US_ASCII));

    /** A group that was founded before groups had ids, and has none yet. */
    public static final GroupId NONE = new GroupId(COMMON);

    /** RFC 9562 leaves this version to applications. Here it marks an id that a running group received later. */
    private static final int GIVEN_LATER = 8;
    private static final long VERSION_BITS = 0xF000L;
    private static final int VERSION_SHIFT = 12;

    /** A new id for a group that is being founded. */
    public static GroupId random() {
        return new GroupId(UUID.randomUUID());
    }

    /** A new id for a running group that has none. */
    public static GroupId forRunningGroup() {
        UUID random = UUID.randomUUID();
        return new GroupId(new UUID(random.getMostSignificantBits() & ~VERSION_BITS
                | (long) GIVEN_LATER << VERSION_SHIFT, random.getLeastSignificantBits()));
    }

    /** @throws IllegalArgumentException if the text is no id of a group */
    public static GroupId parse(String text) {
        GroupId parsed = new GroupId(UUID.fromString(text));
        if (!parsed.value.toString().equals(text)) {
            throw new IllegalArgumentException(text + " is no id of a group");
        }
        return parsed;
    }

    /** Whether the group has an id of its own. */
    public boolean isKnown() {
        return !equals(NONE);
    }

    /** The id of the group in Ratis. It cannot change while the group runs. */
    public UUID raftId() {
        return value.version() == GIVEN_LATER ? COMMON : value;
    }

    /** Whether other groups have the same id in Ratis, so that messages need the full id too. */
    public boolean sharesRaftId() {
        return raftId().equals(COMMON);
    }

    @Override
    public String toString() {
        return isKnown() ? value.toString() : "without an id";
    }
}
