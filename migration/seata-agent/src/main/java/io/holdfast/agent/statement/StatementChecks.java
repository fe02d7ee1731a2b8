package io.holdfast.agent.statement;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.sql.Tokens;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** The hooks of this package. */
public final class StatementChecks {

    private static final String EXECUTORS = "rm.datasource.exec.";
    private static final ThreadLocal<@Nullable Execution> CURRENT = new ThreadLocal<>();

    @FunctionalInterface
    private interface Check {
        @Nullable
        Completion before(Execution execution, Call call) throws SQLException;
    }

    private StatementChecks() {
    }

    public static List<Hook> hooks() {
        List<Hook> hooks = new ArrayList<>(Bindings.hooks());
        hooks.addAll(AbortedTransactions.hooks());
        Collections.addAll(hooks, LastKeys.hook(), ReadLocks.hook(),
                Hook.onSeata("rm.datasource.AbstractConnectionProxy",
                        ElementMatchers.named("prepareStatement").and(ElementMatchers.takesArguments(1)),
                        StatementChecks::requestKeys),
                Hook.onSeata("rm.datasource.StatementProxy", "addBatch", StatementChecks::refuseTextBatch),
                Hook.onSeata("rm.datasource.StatementProxy", "executeBatch", StatementChecks::beforeBatch),
                Hook.onSeata(EXECUTORS + "ExecuteTemplate",
                        ElementMatchers.named("execute").and(ElementMatchers.takesArguments(4)),
                        StatementChecks::beforeStatement),
                Hook.onSeata("rm.datasource.AbstractStatementProxy", "getGeneratedKeys", StatementChecks::beforeKeys),
                Hook.onSeata("rm.datasource.ConnectionProxy", "checkLock", call -> () -> {
                    Execution execution = CURRENT.get();
                    if (execution != null && call.failure() == null) {
                        execution.afterLockCheck(call.arguments()[0]);
                    }
                }),
                step("PlainExecutor", "execute", (execution, call) -> execution.beforePlainRead()),
                around("SelectForUpdateExecutor", "doExecute", Execution::beforeLockingRead),
                Hook.onSeata("rm.datasource.sql.SQLVisitorFactory", "get", StatementChecks::beforeParsing),
                around("AbstractDMLBaseExecutor", "executeAutoCommitFalse", Execution::beforeWrite),
                step("BaseTransactionalExecutor", "prepareUndoLog",
                        (execution, call) -> execution.recordImages(call.argument(0), call.argument(1))));
        return hooks;
    }

    private static void afterKeys(Call call) {
        Execution execution = CURRENT.get();
        Object keys = call.result();
        if (execution != null) {
            execution.recordKeys(keys);
        } else if (keys != null && Seata.isAt()) {
            call.returnInstead(CopiedKeys.guard((ResultSet) keys));
        }
    }

    /** Outside AT mode, the client has not consumed the driver's result. */
    private static Completion beforeKeys(Call call) throws SQLException {
        if (!Seata.isAt()) {
            call.returnInstead(((Statement) Members.get(call.target(), "getTargetStatement")).getGeneratedKeys());
        }
        return () -> afterKeys(call);
    }

    private static @Nullable Completion beforeParsing(Call call) {
        String sql = (String) call.arguments()[0];
        if (sql != null) {
            call.arguments()[0] = ParserInput.of(sql, "postgresql".equals(call.arguments()[1]));
        }
        return null;
    }

    /** The client needs the generated keys under {@code @GlobalLock} too, but requests them only in a global transaction. */
    private static @Nullable Completion requestKeys(Call call) throws SQLException {
        String sql = (String) call.argument(0);
        if (Seata.requiresGlobalLock() && Seata.xid() == null
                && Tokens.split(sql, Members.get(call.target(), "getDbType").equals("postgresql")).stream()
                        .anyMatch(each -> each.is(0, "insert"))) {
            call.returnInstead(((Connection) call.target()).prepareStatement(sql, Statement.RETURN_GENERATED_KEYS));
        }
        return null;
    }

    private static @Nullable Completion refuseTextBatch(Call call) throws SQLException {
        if (Seata.isAt()) {
            throw new SQLException(Veto.refuse(
                    "in AT mode, " + call.name() + " needs a PreparedStatement with parameters instead of SQL texts"));
        }
        return null;
    }

    private static @Nullable Completion beforeBatch(Call call) throws SQLException {
        Bindings bindings = Bindings.of(call.target());
        if (bindings == null) {
            return refuseTextBatch(call);
        }
        if (!bindings.hasBatch() && Seata.isAt()) {
            call.returnInstead(new int[0]);
        }
        return bindings.beginBatch();
    }

    private static @Nullable Completion beforeStatement(Call call) throws SQLException {
        if (!Seata.isAt()) {
            return null;
        }
        Execution execution = new Execution(call.argument(1));
        try {
            Unverifiable.require(CURRENT.get() == null, "its data source has two AT proxies. Remove one");
            execution.analyze(((Object[]) call.argument(3)).length > 0);
        } catch (Unverifiable e) {
            throw execution.refusal(e);
        }
        CURRENT.set(execution);
        return CURRENT::remove;
    }

    private static Hook step(String executor, String method, BiConsumer<Execution, Call> check) {
        return around(executor, method, (execution, call) -> {
            check.accept(execution, call);
            return null;
        });
    }

    private static Hook around(String executor, String method, Check check) {
        return Hook.onSeata(EXECUTORS + executor, method, call -> {
            Execution execution = Objects.requireNonNull(CURRENT.get());
            try {
                return check.before(execution, call);
            } catch (Unverifiable e) {
                throw execution.refusal(e);
            }
        });
    }
}
