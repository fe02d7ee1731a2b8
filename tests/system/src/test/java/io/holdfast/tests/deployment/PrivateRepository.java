package io.holdfast.tests.deployment;

import java.nio.file.Path;

/** A local Maven repository that leaves the developer's own untouched. Set {@code holdfast.repository} to reuse one between runs. */
public final class PrivateRepository {

    private PrivateRepository() {
    }

    /** The option that selects it in Maven and Gradle. */
    public static String option(Path scratch) {
        return "-Dmaven.repo.local="
                + System.getProperty("holdfast.repository", scratch.resolve("repository").toString());
    }
}
