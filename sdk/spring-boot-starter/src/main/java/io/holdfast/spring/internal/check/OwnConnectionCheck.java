package io.holdfast.spring.internal.check;

import io.holdfast.spring.internal.analysis.IndependentCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.sql.DriverManager;
import java.util.List;
import javax.sql.DataSource;

/** Check P10 at start-up: an operation writes only on a connection or in a JPA transaction that it opens itself, beside that of its fence. */
public final class OwnConnectionCheck {

    public static final String CODE = "P10";
    private static final List<String> JOINING = List.of("TransactionAwareDataSourceProxy", "JoiningDataSource");

    private OwnConnectionCheck() {
    }

    /** @throws WrongSetupException for the first such call */
    public static void verify(ParticipantDefinition definition, IndependentCode independent, List<Call> calls) {
        if (!CheckSwitches.isOn(definition.beans(), CODE)
                || calls.stream().anyMatch(OwnConnectionCheck::writesInTransaction)
                || IndependentCode.hasBlock(calls) && independent.hasInBlock(block -> block.stream()
                        .anyMatch(call -> beginsJpaTransaction(call) || opensConnection(call)))) {
            return;
        }
        for (Call call : calls) {
            if (beginsJpaTransaction(call) || opensConnection(call) && calls.stream()
                    .anyMatch(other -> other.path().startsWith(call.path()) && WritingCalls.isPlainJdbc(other))) {
                throw new WrongSetupException("[holdfast " + CODE + "] Branch " + definition.branch() + ": "
                        + call.path() + " writes on a separate connection. The write would remain if the operation"
                        + " fails, and a retry would repeat it.",
                        "Use JdbcTemplate, DataSourceUtils.getConnection or the injected EntityManager. If the write"
                                + " should remain, set:\n\n" + CheckSwitches.SETTING + "=" + CODE);
            }
        }
    }

    /** Beside such a write, a separate connection is deliberate. */
    private static boolean writesInTransaction(Call call) {
        return call.type().getSimpleName().equals("DataSourceUtils")
                || call.receiver() != null && WritingCalls.includes(call);
    }

    private static boolean beginsJpaTransaction(Call call) {
        return call.type().getName().equals("jakarta.persistence.EntityTransaction")
                && call.methodName().equals("begin");
    }

    /** As {@link #opensConnection}, also on a data source that start-up cannot see, such as the result of a getter. */
    static boolean mayOpenConnection(Call call) {
        return opensConnection(call) || call.receiver() == null && call.type() == DataSource.class
                && call.methodName().equals("getConnection");
    }

    /** A data source that start-up cannot see may join the transaction. */
    static boolean opensConnection(Call call) {
        return call.methodName().equals("getConnection") && (call.type() == DriverManager.class
                || call.receiver() instanceof DataSource && !joinsTransaction(call.type()));
    }

    static boolean joinsTransaction(Class<?> dataSource) {
        return JOINING.contains(dataSource.getSimpleName());
    }
}
