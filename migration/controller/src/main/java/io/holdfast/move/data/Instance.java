package io.holdfast.move.data;

/**
 * A process with the router.
 *
 * @param rules the newest revision that has decided about one of its requests
 */
public record Instance(String name, long rules, long requests) {}
