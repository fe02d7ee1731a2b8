package io.holdfast.examples.dtm;

import java.net.URI;

/**
 * One step of a Saga.
 *
 * @param action     URL for the step
 * @param compensate URL for its compensation
 * @param payload    the body of both calls
 */
public record SagaStep(URI action, URI compensate, String payload) {}
