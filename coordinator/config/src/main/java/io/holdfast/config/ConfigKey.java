package io.holdfast.config;

/** Identifies the setting that a {@link ConfigException} refers to. */
public interface ConfigKey {

    /** Returns the name of the setting as users write it. */
    String key();
}
