/**
 * The gateway: accepts orders over HTTP and processes them with the coordinator. It stores nothing: the gid of an order comes from its
 * request id, so the coordinator always knows the outcome.
 */
@NullMarked
package io.holdfast.examples.gateway;

import org.jspecify.annotations.NullMarked;
