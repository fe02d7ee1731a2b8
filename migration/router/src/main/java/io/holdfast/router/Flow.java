package io.holdfast.router;

/**
 * Executes a request as a transaction on one engine. A flow is called concurrently and may run again for the same request; for the
 * same gid it must send identical payloads.
 *
 * <pre>{@code
 * Flow<Order> placeBySaga = (order, attempt) -> switch (submitSagaAndWait(attempt.gid(), order)) {
 *     case 200 -> Told.committed();
 *     case 409 -> Told.rejected("insufficient_stock");
 *     default -> Told.unknown();
 * };
 * }</pre>
 *
 * @param <T> the application's request type
 */
@FunctionalInterface
public interface Flow<T> {

    /**
     * Runs the transaction under {@link Attempt#gid} and returns its outcome. An exception is recorded as an unknown outcome.
     *
     * @throws NotBegun if the transaction could not begin and no Try or action was called
     */
    Told run(T order, Attempt attempt) throws Exception;
}
