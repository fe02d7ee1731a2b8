package io.holdfast.migration.settings;

import java.util.List;
import java.util.regex.Pattern;

/** A part of a dtm request from which the proxy reads a routing key. */
public sealed interface KeySource {

    /** A request header, gRPC metadata entry or branch header. The name is case-insensitive. */
    record Header(String name) implements KeySource {}

    /** A query parameter. */
    record Query(String name) implements KeySource {}

    /** The first match in the gid: its capturing group, or the whole match if the pattern has none. */
    record Gid(Pattern pattern) implements KeySource {}

    /** A value in a JSON payload, addressed by field names and array indexes. */
    record Payload(List<String> path) implements KeySource {}
}
