package io.holdfast.router.engine;

import java.util.List;

/**
 * A page of an engine's transaction list.
 *
 * @param next the position of the next page; empty after the last page
 */
public record Page(List<Finding> findings, String next) {

    public Page {
        findings = List.copyOf(findings);
    }
}
