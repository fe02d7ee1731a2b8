package io.holdfast.node.config;

import java.util.List;

/**
 * The value that a person gave to a setting.
 *
 * @param from the place where it was found, for error messages
 */
record Given(List<String> values, String from) {}
