package io.holdfast.client;

import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.HttpCalls;

/**
 * Calls a participant over HTTP.
 *
 * @deprecated set {@code holdfast.branches.NAME.url} and use {@link Holdfast#branch}
 */
@Deprecated
public final class HttpBranch {

    private HttpBranch() {
    }

    /** Returns whether the address starts with {@code http://} or {@code https://}. */
    public static boolean isUrl(String address) {
        return HttpCalls.isUrl(address);
    }

    /** Sends the request and blocks until the response arrives or the request times out. */
    public static Answer call(BranchRequest request) {
        return HttpCalls.call(request);
    }
}
