package io.holdfast.client.internal.propagation;

import org.jspecify.annotations.Nullable;

/**
 * The tenant of a branch. It is that of the gid, unless the caller has switched to another one within the transaction: then it is stored in
 * the branch id, as in {@code stock.1:tenant:acme:}, so that every operation gets it.
 */
public final class BranchTenant {

    private static final String OPENING = ":tenant:";

    private BranchTenant() {
    }

    public static @Nullable String ofGid(String gid) {
        int end = gid.indexOf(':');
        return end <= 0 ? null : gid.substring(0, end);
    }

    static @Nullable String of(String gid, String branchId) {
        int start = branchId.indexOf(OPENING);
        int end = branchId.lastIndexOf(':');
        return start < 0 || end < start + OPENING.length()
                ? ofGid(gid)
                : branchId.substring(start + OPENING.length(), end);
    }

    static String addTo(String branchId, String tenant) {
        return branchId + OPENING + tenant + ":";
    }
}
