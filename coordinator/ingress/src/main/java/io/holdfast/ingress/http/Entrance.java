package io.holdfast.ingress.http;

import io.holdfast.runtime.Lifecycle;
import io.holdfast.runtime.trace.Tracing;

/**
 * What every interface for clients shares.
 *
 * @param lifecycle says whether requests can be served
 * @param traffic   counts and bounds the requests in progress
 * @param bodies    receives the bodies within the bounds of memory and time
 * @param metrics   measures each endpoint
 * @param errors    answers unexpected failures
 * @param direct    knows the endpoints that usual requests reach without the framework
 */
public record Entrance(Lifecycle lifecycle, InFlightRequests traffic, RequestBodies bodies, ServerMetrics metrics,
        ErrorAnswers errors, DirectEndpoints direct, Tracing tracing) {}
