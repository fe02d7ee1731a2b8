package io.holdfast.agent.at;

import io.holdfast.agent.client.Client;
import io.holdfast.agent.client.Member;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** One execution of a write by the application. It replaces the callback through which the client's executor runs the driver's statement. */
final class Write implements InvocationHandler {

    static final String EXECUTOR = "rm.datasource.exec.AbstractDMLBaseExecutor";
    /** Each further attempt needs another concurrent commit, so only a write that the client cannot log at all gets this far. */
    static final int MAX_ATTEMPTS = 20;

    private static final Member GET_CALLBACK = Member.field("statementCallback");
    private static final Member SET_CALLBACK = Member.fieldSetter("statementCallback");
    private static final Member EXECUTE = Member.method("execute", 2);
    private static final Member GET_PROXY = Member.field("statementProxy");
    private static final Member GET_RECOGNIZER = Member.field("sqlRecognizer");
    private static final Member GET_TARGET = Member.method("getTargetStatement");
    private static final Member GET_SQL = Member.method("getTargetSQL");
    private static final Member GET_CONNECTION = Member.method("getConnectionProxy");
    /** Only the executors of joins and of several statements have this field. */
    private static final Member IMAGES_BY_TABLE = Member.field("beforeImagesMap");

    final Object executor;
    final Client client;
    final Statement proxy;
    final Statement target;
    final Input input;
    final LocalTransaction transaction;

    private final Object callback;
    private boolean hasRun;
    private @Nullable MissedRows check;

    private Write(Object executor, Client client) {
        this.executor = executor;
        this.client = client;
        proxy = statementOf(executor);
        target = (Statement) GET_TARGET.get(proxy);
        input = Input.of(proxy);
        transaction = new LocalTransaction((Connection) GET_CONNECTION.get(proxy));
        callback = GET_CALLBACK.get(executor);
    }

    static void attachTo(Object executor, Client client) {
        Class<?> type = client.type("rm.datasource.exec.StatementCallback");
        SET_CALLBACK.call(executor,
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, new Write(executor, client)));
    }

    /** Returns null for the executor of a query. */
    static @Nullable Write of(Object executor) {
        Object callback = GET_CALLBACK.get(executor);
        return callback instanceof Proxy ? (Write) Proxy.getInvocationHandler(callback) : null;
    }

    static Statement statementOf(Object executor) {
        return (Statement) GET_PROXY.get(executor);
    }

    /** What the client has parsed, or null for a text with several statements. */
    @Nullable
    Object recognizer() {
        return GET_RECOGNIZER.call(executor);
    }

    /** The syntax tree, or null unless this is one statement on one table. */
    @Nullable
    Object singleTableSyntax() {
        return IMAGES_BY_TABLE.existsIn(executor) ? null : Syntax.treeOf(recognizer());
    }

    @Nullable
    MissedRows check() {
        return check;
    }

    void setCheck(MissedRows check) {
        this.check = check;
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, Object[] arguments)
            throws SQLException, ReflectiveOperationException {
        if (method.getDeclaringClass() == Object.class) {
            return method.invoke(callback, arguments);
        }
        return check == null ? run(arguments[1]) : check.run(arguments[1]);
    }

    /** @param arguments the array that the application has passed to its {@code execute} method */
    Object run(Object arguments) throws SQLException {
        if (hasRun) {
            input.restore(target);
        }
        hasRun = true;
        return EXECUTE.get(callback, target, arguments);
    }

    /** Rolls the local transaction back, and returns the exception to throw. */
    SQLException refuse(String reason) throws SQLException {
        transaction.rollback();
        return new SQLTransactionRollbackException("Holdfast agent: the local transaction was rolled back, because "
                + reason + ". Statement: " + GET_SQL.call(proxy), "40000");
    }
}
