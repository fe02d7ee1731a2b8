package io.holdfast.tests.generated;

import io.holdfast.api.Decision;
import io.holdfast.api.GlobalTransaction;
import io.holdfast.api.Operation;
import io.holdfast.api.UnknownOutcomeException;
import io.holdfast.client.Tcc;
import io.holdfast.client.TransactionContext;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

/** Runs the root TCC of a program in its {@link LocalTransaction}, and notes what the caller learns from the commit. */
final class TransactionalCaller {

    /** The annotated methods of the application. */
    @EnableTransactionManagement
    static class Methods {
        @GlobalTransaction(deadline = Caller.TCC_DEADLINE_SECONDS + "s")
        @Transactional
        public void inBoth(Consumer<TransactionStatus> body) {
            body.accept(TransactionAspectSupport.currentTransactionStatus());
        }

        @Transactional
        public void inLocal(Consumer<TransactionStatus> body) {
            body.accept(TransactionAspectSupport.currentTransactionStatus());
        }

        @GlobalTransaction(deadline = Caller.TCC_DEADLINE_SECONDS + "s")
        public void inGlobal(Runnable body) {
            body.run();
        }
    }

    private final SpringApplication application;
    private final SqlTrouble trouble;
    private final Run run;
    private final Transaction root;
    private final LocalTransaction local;
    private boolean hasIgnoredFailure;

    TransactionalCaller(SpringApplication application, SqlTrouble trouble, Run run, LocalTransaction local) {
        this.application = application;
        this.trouble = trouble;
        this.run = run;
        this.root = run.program().root();
        this.local = local;
    }

    /** Only a template uses the plan. */
    void run(Supplier<Tcc> plan, Runnable calls) {
        Methods methods = application.methods();
        try {
            switch (local.scope()) {
                case SAME_METHOD -> methods.inBoth(status -> {
                    body(calls);
                    end(status);
                });
                case OUTER_METHOD ->
                    methods.inLocal(status -> around(status, () -> methods.inGlobal(() -> body(calls))));
                case OUTER_TEMPLATE -> application.template(Propagation.REQUIRED)
                        .executeWithoutResult(status -> around(status, () -> plan.get().run(() -> body(calls)).get()));
            }
            run.reportDecision(root,
                    hasIgnoredFailure || local.event().requestsRollback() ? Decision.CANCEL : Decision.CONFIRM);
        } catch (UnknownOutcomeException e) {
            run.noteError(e.toString());
        } catch (RuntimeException e) {
            run.reportDecision(root, Decision.CANCEL);
            throw e;
        }
    }

    private void around(TransactionStatus status, Runnable tcc) {
        write(LocalTransaction.OUTER_ACCOUNT);
        if (local.event() == LocalTransaction.Event.RELEASES_SAVEPOINT_AROUND_TCC) {
            application.template(Propagation.NESTED).executeWithoutResult(nested -> tcc.run());
        } else if (local.event() == LocalTransaction.Event.ROLLS_BACK_SAVEPOINT_AROUND_TCC) {
            runAndRollBack(tcc);
        } else if (local.event() == LocalTransaction.Event.CATCHES_FAILURE_OF_TCC) {
            ignoreFailure(tcc);
        } else {
            tcc.run();
        }
        end(status);
    }

    private void body(Runnable calls) {
        run.began(root, TransactionContext.current().gid());
        write(root.id());
        if (local.event() == LocalTransaction.Event.ROLLS_BACK_SAVEPOINT_AROUND_CALLS) {
            runAndRollBack(calls);
        } else {
            calls.run();
        }
    }

    private void end(TransactionStatus status) {
        switch (local.event()) {
            case THROWS -> fail();
            case SETS_ROLLBACK_ONLY -> status.setRollbackOnly();
            case CATCHES_INNER_ROLLBACK -> {
                try {
                    application.methods().inLocal(inner -> fail());
                } catch (IllegalStateException expected) {
                    // The application considers this work optional.
                }
            }
            case CATCHES_SQL_ERROR -> application.update(SqlTrouble::catchDuplicateKey);
            case CONTINUES_AFTER_DEADLOCK -> application.update(trouble::catchDeadlock);
            case CONTINUES_AFTER_ROLLBACK -> application.update(SqlTrouble::rollBack);
            case COMMITS_IMPLICITLY -> {
                application.update(SqlTrouble::commitImplicitly);
                fail();
            }
            case ROLLS_BACK_TO_LATER_SAVEPOINT -> runAndRollBack(() -> {
                write(root.id());
                application.update(SqlTrouble::catchDuplicateKey);
            });
            case THROWS_BEFORE_COMMIT -> SpringApplication.beforeCommit(TransactionalCaller::fail);
            case LOSES_CONNECTION_AT_COMMIT -> InterceptedCommits.atCommit(() -> application.update(trouble::kill));
            case NONE, ROLLS_BACK_SAVEPOINT_AROUND_CALLS, RELEASES_SAVEPOINT_AROUND_TCC,
                    ROLLS_BACK_SAVEPOINT_AROUND_TCC,
                    CATCHES_FAILURE_OF_TCC -> {
                // Not at this point.
            }
        }
    }

    private void ignoreFailure(Runnable tcc) {
        try {
            tcc.run();
        } catch (RuntimeException e) {
            hasIgnoredFailure = true;
            run.noteError(e.toString());
        }
    }

    private void runAndRollBack(Runnable work) {
        application.template(Propagation.NESTED).executeWithoutResult(nested -> {
            work.run();
            nested.setRollbackOnly();
        });
    }

    private void write(int account) {
        Ledger ledger = new Ledger(Order.of(run, account), Operation.ACTION, "");
        application.update(ledger::debit);
        application.update(ledger::credit);
    }

    private static void fail() {
        throw new IllegalStateException("the database transaction throws");
    }
}
