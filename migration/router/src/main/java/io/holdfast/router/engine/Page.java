package io.holdfast.router.engine;

import java.util.List;

/**
 * A page of an engine's list, the newest transactions first.
 *
 * @param next where the next page begins; empty after the last one
 */
public record Page(List<Finding> findings, String next) {

    public Page {
        findings = List.copyOf(findings);
    }
}
