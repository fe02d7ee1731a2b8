package io.holdfast.core;

/**
 * An event that was sent to the workflows of a Saga. Its name and id identify it.
 *
 * @param payload    empty once no workflow can ask for it any more
 * @param isReceived whether a {@link Wait} has taken it
 */
public record Signal(String name, String id, Payload payload, long sentWallMillis, boolean isReceived) {

    boolean is(String otherName, String otherId) {
        return name.equals(otherName) && id.equals(otherId);
    }

    Signal withReceived(boolean received) {
        return new Signal(name, id, payload, sentWallMillis, received);
    }

    Signal withoutPayload() {
        return new Signal(name, id, Payload.EMPTY, sentWallMillis, isReceived);
    }
}
