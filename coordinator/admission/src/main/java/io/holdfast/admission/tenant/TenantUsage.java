package io.holdfast.admission.tenant;

/** The transactions of a declared tenant. */
public record TenantUsage(String name, int unfinished, Begins begins) {

    /** Totals on this node. */
    public record Begins(long passed, long repeated, long refused, long unknown) {}
}
