package io.holdfast.log;

import org.jspecify.annotations.Nullable;

/** The kind of a frame. The codes are stored: never change or reuse one. */
enum FrameType {
    /** An entry of the engine. */
    DATA(1),
    /** A clean stop: nothing after it may be cut. */
    CLOSED(2),
    /**
     * The start after a clean stop. It fills one block, which the disk writes as a whole, so after CLOSED there is
     * either nothing or a complete OPENED. Without it, a torn first entry after a clean stop would look like damage.
     */
    OPENED(3);

    final int code;

    FrameType(int code) {
        this.code = code;
    }

    static @Nullable FrameType of(int code) {
        for (FrameType type : values()) {
            if (type.code == code) {
                return type;
            }
        }
        return null;
    }
}
