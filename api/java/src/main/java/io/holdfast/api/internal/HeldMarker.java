package io.holdfast.api.internal;

/** The branch without calls that the SDK registers when it leaves a TCC open for a later request. */
public final class HeldMarker {

    public static final String BRANCH_ID = "held";

    private HeldMarker() {
    }
}
