package io.holdfast.example.saga;

import org.springframework.jdbc.core.JdbcTemplate;

/** The service of the state machine in docs/reference/seata-saga.md. Each start passes a new random UUID as the parameter {@code sagaId}. */
public class Accounts {

    private final JdbcTemplate jdbc;
    private final SagaFence fence;

    public Accounts(JdbcTemplate jdbc, SagaFence fence) {
        this.jdbc = jdbc;
        this.fence = fence;
    }

    /**
     * Returns false if the balance is too low.
     *
     * @param step the name of the calling state, so that one Saga can debit twice. Its refund receives the same name
     */
    public boolean debit(String sagaId, String step, String account, int amount) {
        return fence.run(sagaId, step, account + " " + amount, () -> jdbc.update(
                "update account set balance = balance - ? where id = ? and balance >= ?", amount, account,
                amount) == 1);
    }

    public boolean refund(String sagaId, String step, String account, int amount) {
        fence.compensate(sagaId, step, () -> {
            if (jdbc.update("update account set balance = balance + ? where id = ?", amount, account) != 1) {
                throw new IllegalStateException("account " + account + " is missing");
            }
        });
        return true;
    }
}
