package io.holdfast.agent.statement;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.sql.Tokens;
import java.io.InputStream;
import java.io.Reader;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLXML;
import java.sql.Statement;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One statement on its way through the client. Its methods throw {@link Unverifiable}. Confined to its thread. */
final class Execution {

    private static final List<Class<?>> STREAMS = Arrays.asList(InputStream.class, Reader.class, Blob.class, Clob.class,
            SQLXML.class);
    private static final String CALLBACK = "statementCallback";
    private static final String REPEATED_BATCH = "the client cannot repeat a batch after a lock conflict. Run it in a local transaction";

    private final Object statement;
    private final Object connection;
    private final String sql;
    private final boolean isPostgres;
    private final List<Map<Integer, Object>> parameterSets;
    private @Nullable Effect effect;
    private @Nullable Outcome outcome;
    private boolean hasCheckedLocks;
    private boolean isAutoCommit;

    Execution(Object statementProxy) {
        statement = statementProxy;
        connection = Members.get(statementProxy, "getConnectionProxy");
        sql = Objects.toString(Members.call(statementProxy, "getTargetSQL"), "");
        isPostgres = Members.get(connection, "getDbType").equals("postgresql");
        Bindings bindings = Bindings.of(statementProxy);
        parameterSets = bindings == null ? Collections.singletonList(Collections.emptyMap()) : bindings.publish();
    }

    void analyze(boolean hasOwnText) {
        Unverifiable.require(!hasOwnText || !(statement instanceof PreparedStatement),
                "do not pass another text to a PreparedStatement");
        effect = Effects.of(sql, isPostgres);
        LastKeys.check(connection, sql);
        Unverifiable.require(Effect.READ.equals(effect) || !assignsVariable(),
                "the client can repeat it, and no rollback restores a user variable. Compute the value in the application");
        Unverifiable.require(
                Effect.READ.equals(effect) || streamIndexes().allMatch(index -> index <= parametersBeforeCondition()),
                "the client reads the parameters of a condition twice. Bind a string or an array instead of a stream or LOB");
    }

    void beforePlainRead() {
        requireAgreement(Effect.READ.equals(effect));
    }

    Completion beforeLockingRead(Call call) throws SQLException {
        Bindings bindings = Bindings.of(statement);
        Unverifiable.require(bindings == null || !bindings.hasConversions(),
                "the client drops the target type and scale of a parameter, and could wait for other rows. Bind a value of the column's type");
        requireAgreement(effect instanceof Effect.LockingRead);
        isAutoCommit = (Boolean) Members.get(connection, "getAutoCommit");
        Condition condition = ((Effect.LockingRead) Objects.requireNonNull(effect)).condition;
        TargetTable table = new TargetTable(call.target(), connection, isPostgres);
        Unverifiable.require(condition.isRepeatable(table, parameterSets),
                "the client could wait for other rows than it returns. Lock by a unique key alone, with parameters of its type, or only by comparisons with AND and without LIMIT");
        return () -> {
            if (call.failure() == null && !hasCheckedLocks) {
                try {
                    Unverifiable.require(!returnsRows(call.result()),
                            "the client has not found the rows that it returns, and so has checked no lock. Simplify its condition");
                    MissedRows.requireDecided(table, condition, parameterSets, table::repeatSelection);
                } catch (Exception e) {
                    throw refusal(e);
                }
            }
        };
    }

    private boolean returnsRows(@Nullable Object result) throws SQLException {
        ResultSet rows = result instanceof ResultSet ? (ResultSet) result : ((Statement) statement).getResultSet();
        return rows != null && rows.isBeforeFirst() && RowSelection.of(sql, isPostgres).isPresent();
    }

    void afterLockCheck(@Nullable Object lockKeys) {
        hasCheckedLocks = true;
        if (effect instanceof Effect.LockingRead && Seata.xid() != null) {
            ReadLocks.keep(connection, lockKeys, isAutoCommit);
        }
    }

    /** Runs once per attempt, before the client reads its before image. */
    Completion beforeWrite(Call call) {
        requireAgreement(effect instanceof Effect.Write);
        Unverifiable.require(outcome == null || !streamIndexes().findAny().isPresent(),
                "the client cannot repeat a write with a stream or LOB after a lock conflict. Run it in a local transaction");
        Unverifiable.require(outcome == null || parameterSets.size() == 1, REPEATED_BATCH);
        Effect.Write write = (Effect.Write) Objects.requireNonNull(effect);
        Object executor = call.target();
        Object callback = Objects.requireNonNull(Members.field(executor, CALLBACK));
        Outcome attempt = new Outcome(executor, new TargetTable(executor, connection, isPostgres), parameterSets,
                new GeneratedKeys(connection, isPostgres));
        outcome = attempt;
        Members.setField(executor, CALLBACK, attempt.observe(callback));
        return () -> {
            Members.setField(executor, CALLBACK, callback);
            if (call.failure() == null) {
                verify(write, attempt, call.result());
            } else if (attempt.mayHaveWritten()) {
                Veto.refuse(describe("it has failed after a write, which has no undo log"));
                AbortedTransactions.abort(connection);
            }
        };
    }

    void recordImages(Object before, Object after) {
        Objects.requireNonNull(outcome).before = Image.of(before);
        outcome.after = Image.of(after);
    }

    void recordKeys(@Nullable Object keys) {
        Objects.requireNonNull(outcome).generatedKeys.record(keys);
        LastKeys.generatedOn(connection);
    }

    SQLException refusal(Exception cause) {
        return cause instanceof Unverifiable
                ? new SQLException(Veto.refuse(describe(String.valueOf(cause.getMessage()))))
                : new SQLException(Veto.refuse(describe("its verification has failed")), cause);
    }

    private void verify(Effect.Write write, Outcome attempt, @Nullable Object result) throws SQLException {
        try {
            Unverifiable.require(attempt.counts.length == parameterSets.size(), REPEATED_BATCH);
            Unverifiable.require(!(result instanceof Boolean) || !isReturningInsert(),
                    "the client can consume its RETURNING rows as keys. Request the generated keys instead, or read the row FOR UPDATE");
            write.verify(attempt);
            Unverifiable.require(
                    !Objects.equals(result, false) || ((Statement) statement).getUpdateCount() == attempt.counts[0],
                    "the client has discarded its update count. Request the generated keys");
        } catch (Exception e) {
            SQLException refusal = refusal(e);
            AbortedTransactions.abort(connection);
            throw refusal;
        }
    }

    private boolean assignsVariable() {
        return !isPostgres && Tokens.split(sql, false).stream()
                .anyMatch(each -> each.contains(":", "=") || each.contains("into", "@"));
    }

    private boolean isReturningInsert() {
        return Tokens.split(sql, isPostgres).stream()
                .anyMatch(each -> each.is(0, "insert") && each.contains("returning"));
    }

    /** The parameters that a driver can read only once. */
    private IntStream streamIndexes() {
        return parameterSets.stream().flatMap(set -> set.entrySet().stream())
                .filter(parameter -> STREAMS.stream().anyMatch(type -> type.isInstance(parameter.getValue())))
                .mapToInt(Map.Entry::getKey);
    }

    private long parametersBeforeCondition() {
        return new SqlText(sql, isPostgres).keywords.split("\\bwhere\\b", 2)[0].chars().filter(each -> each == '?')
                .count();
    }

    private String describe(String reason) {
        return "refused [" + new SqlText(sql, isPostgres).summary() + "]: " + reason;
    }

    private static void requireAgreement(boolean agrees) {
        Unverifiable.require(agrees, "the client does not recognize this form of the statement");
    }
}
