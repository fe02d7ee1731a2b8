package io.holdfast.example.saga;

import org.springframework.jdbc.core.JdbcTemplate;

/** The service of the state machine in docs/reference/seata-saga.md. Each start passes a new random UUID as the parameter {@code sagaId}. */
public class Accounts {

    private static final String DEBIT = "Debit";

    private final JdbcTemplate jdbc;
    private final SagaFence fence;

    public Accounts(JdbcTemplate jdbc, SagaFence fence) {
        this.jdbc = jdbc;
        this.fence = fence;
    }

    /** Returns false if the balance is too low. */
    public boolean debit(String sagaId, String account, int amount) {
        return fence.run(sagaId, DEBIT, () -> jdbc.update(
                "update account set balance = balance - ? where id = ? and balance >= ?", amount, account,
                amount) == 1);
    }

    public boolean refund(String sagaId, String account, int amount) {
        fence.compensate(sagaId, DEBIT, () -> {
            if (jdbc.update("update account set balance = balance + ? where id = ?", amount, account) != 1) {
                throw new IllegalStateException("account " + account + " is missing");
            }
        });
        return true;
    }
}
