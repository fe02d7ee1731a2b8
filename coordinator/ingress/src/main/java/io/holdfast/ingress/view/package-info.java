/**
 * What the native API returns. Each record is the one definition of a view: REST writes it as JSON, and gRPC copies it into the message
 * with the same field names. {@code ViewContractTest} compares the records with {@code openapi.json} and {@code coordinator.proto}.
 */
@NullMarked
package io.holdfast.ingress.view;

import org.jspecify.annotations.NullMarked;
