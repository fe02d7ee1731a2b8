/**
 * The adapter for dtm's clients; {@code DtmAdapter} binds it to a server. A request passes from {@code wire} to {@code transaction} or
 * {@code query}, which read it with {@code format} and reach the coordinator directly or through {@code store}. The other classes here
 * decorate the server's error responses and its calls to participants.
 */
@NullMarked
package io.holdfast.dtm;

import org.jspecify.annotations.NullMarked;
