package io.holdfast.ingress.http;

/**
 * Estimates the tree of a JSON text before it is built, part by part: three bytes of text can cost a hundred in the heap. The text need not
 * be valid. Not thread-safe.
 */
final class JsonWeight {

    /** A third of a node with its place in the parent, because the budget of bodies expects decoding to triple them. */
    static final int VALUE_BYTES = 32;

    private boolean isInString;
    private boolean isEscaped;

    /** Returns the weight of the values that begin in this part, without their text. */
    long add(byte[] part) {
        return add(part, 0, part.length);
    }

    long add(byte[] bytes, int start, int length) {
        long values = 0;
        for (int i = start; i < start + length; i++) {
            byte next = bytes[i];
            if (isEscaped) {
                isEscaped = false;
            } else if (next == '"') {
                isInString = !isInString;
            } else if (isInString) {
                isEscaped = next == '\\';
            } else if (next == ',' || next == '{' || next == '[' || next == ':') {
                values++;
            }
        }
        return values * VALUE_BYTES;
    }
}
