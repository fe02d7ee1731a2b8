package io.holdfast.check;

/**
 * The response to a call.
 *
 * @param status the HTTP status code, or 0 if there was no response
 * @param detail the response text; may be empty
 */
public record Reply(int status, String detail) {}
