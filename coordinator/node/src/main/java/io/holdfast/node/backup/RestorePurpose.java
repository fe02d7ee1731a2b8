package io.holdfast.node.backup;

/** What a restored data directory is for. */
enum RestorePurpose {

    /** A single server: with a log that begins after the snapshot. */
    SINGLE_SERVER,
    /** A node of a group whose nodes all begin with the same backup: without a log, which begins when all nodes have started. */
    GROUP
}
