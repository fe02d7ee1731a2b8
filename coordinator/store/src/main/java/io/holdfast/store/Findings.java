package io.holdfast.store;

/** Receives the results of a {@link StoreCheck}, on the thread that checks. */
public interface Findings {

    /** Reports damage; the text names the file, or the column family and the key. */
    void damaged(String what);

    /** Reports progress: how many items of one kind have been checked so far. */
    void looking(String kind, long count);

    /** Reports that all items of one kind have been checked. */
    void looked(String kind, long count);
}
