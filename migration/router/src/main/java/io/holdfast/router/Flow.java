package io.holdfast.router;

/**
 * Carries out a request with one engine. It may run again for the same request: with the same gid, it has to send the same bytes.
 *
 * @param <T> the request as the service knows it
 */
@FunctionalInterface
public interface Flow<T> {

    /** @throws NotBegun if the engine has begun nothing */
    Told run(T order, Attempt attempt) throws Exception;
}
