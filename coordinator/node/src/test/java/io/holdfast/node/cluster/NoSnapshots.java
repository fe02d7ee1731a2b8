package io.holdfast.node.cluster;

import java.io.IOException;

/** A node that has no snapshot for others. */
final class NoSnapshots implements SnapshotSource {

    @Override
    public OfferedSnapshot take(boolean withMark) throws IOException {
        throw new IOException("none in this test");
    }

    @Override
    public void drop() {
    }
}
