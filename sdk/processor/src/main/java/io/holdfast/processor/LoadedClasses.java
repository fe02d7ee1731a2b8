package io.holdfast.processor;

import io.holdfast.processor.internal.LoadedClassChecker;
import java.util.List;

/**
 * Applies the processor's declaration checks to loaded classes. Not thread-safe.
 *
 * @deprecated The Spring Boot starter runs these checks at startup. In other applications, use {@link HoldfastProcessor}.
 */
@Deprecated
public final class LoadedClasses {

    private final LoadedClassChecker checker;

    /**
     * @param option the codes to disable, such as {@code T05,D01}; may be empty
     * @throws IllegalArgumentException if a code is unknown
     */
    public LoadedClasses(String option) {
        checker = new LoadedClassChecker(option);
    }

    /**
     * Checks a class and its supertypes, skipping those that were already checked.
     *
     * @return the error messages, each followed by the name of the type
     */
    public List<String> check(Class<?> type) {
        return checker.check(type);
    }
}
