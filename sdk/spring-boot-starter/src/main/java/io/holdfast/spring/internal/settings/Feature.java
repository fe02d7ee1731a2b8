package io.holdfast.spring.internal.settings;

import org.springframework.core.env.Environment;

/** The parts of the starter that a boolean property turns on or off. */
public enum Feature {
    HOLDFAST("holdfast.enabled", true),
    PROBLEM_DETAILS("holdfast.problemdetails.enabled", false);

    private final String property;
    private final boolean isOnByDefault;

    Feature(String property, boolean isOnByDefault) {
        this.property = property;
        this.isOnByDefault = isOnByDefault;
    }

    public String property() {
        return property;
    }

    /** @throws IllegalArgumentException if the value is neither true nor false */
    public boolean isOn(Environment environment) {
        String value = environment.getProperty(property, String.valueOf(isOnByDefault)).strip();
        if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            throw new IllegalArgumentException(property + "=" + value + " is not allowed; allowed: true, false");
        }
        return Boolean.parseBoolean(value);
    }
}
