package io.holdfast.spring.internal.instrumentation;

import io.holdfast.client.internal.propagation.StrayWrite;
import io.holdfast.spring.internal.check.SecondConnectionCheck;
import io.holdfast.spring.internal.jdbc.BodyWrites;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.jdbc.SqlListener;
import io.holdfast.spring.internal.transaction.LocalTry;
import java.lang.StackWalker.StackFrame;
import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** Applies checks T13 and P10 to the connections of a pool that no other check sees, whatever code takes them. Thread-safe. */
record DirectConnections(boolean checksWrites, boolean checksTrys) {

    private static final StackWalker STACK = StackWalker.getInstance();
    private static final Pattern HOLDFAST = Pattern
            .compile("io\\.holdfast\\.(fence|router|client|spring\\.internal)\\..*");
    /** Holdfast's own statements, and those that have passed the checks of a template or transaction. An id is never taken back. */
    private static final Pattern EXEMPT = Pattern.compile("io\\.holdfast\\.(fence|router|spring\\.internal\\.jdbc)\\..*"
            + "|org\\.hibernate\\.id\\..*|org\\.springframework\\.jdbc\\.support\\.incrementer\\..*");
    private static final Pattern INFRASTRUCTURE = Pattern.compile("(java|jdk|org\\.springframework)\\..*");

    boolean areChecked() {
        return checksWrites || checksTrys;
    }

    /** @throws IllegalStateException if a Try would wait for the pool of which its caller holds a connection */
    void beforeConnect(DataSource pool) {
        if (checksTrys && LocalTry.isRunning()) {
            STACK.walk(DirectConnections::foreignUser)
                    .ifPresent(user -> LocalTry.requireOtherPools(List.of(new SecondConnectionCheck.Use(pool,
                            user.getClassName() + "." + user.getMethodName() + " takes a connection from the pool"))));
        }
    }

    /** The caller of the outermost wrapper around the pool; empty if that is Holdfast. A wrapper can have frames of any name. */
    private static Optional<StackFrame> foreignUser(Stream<StackFrame> stack) {
        StackFrame user = null;
        for (StackFrame frame : stack.dropWhile(one -> !connects(one))
                .takeWhile(one -> connects(one) || !HOLDFAST.matcher(one.getClassName()).matches()).toList()) {
            if (connects(frame)) {
                user = null;
            } else if (user == null && !INFRASTRUCTURE.matcher(frame.getClassName()).matches()) {
                user = frame;
            }
        }
        return Optional.ofNullable(user);
    }

    private static boolean connects(StackFrame frame) {
        return frame.getMethodName().equals("getConnection");
    }

    Connection observe(Connection pooled) {
        return checksWrites && StrayWrite.isPossible() ? SqlListener.on(pooled, sql -> check(sql, pooled)) : pooled;
    }

    private static void check(String sql, Connection pooled) {
        if (StrayWrite.isPossible() && !isExempt() && !BoundConnections.isOfTransaction(pooled)) {
            BodyWrites.check(sql, pooled);
            BodyWrites.checkFunctions(sql, pooled);
        }
    }

    /** The frames below the nearest one of Holdfast belong to the start of the body. */
    private static boolean isExempt() {
        return STACK.walk(frames -> frames.map(StackFrame::getClassName)
                .dropWhile(type -> type.equals(DirectConnections.class.getName())
                        || type.equals(SqlListener.class.getName()))
                .filter(type -> HOLDFAST.matcher(type).matches() || EXEMPT.matcher(type).matches()).findFirst())
                .filter(EXEMPT.asMatchPredicate()).isPresent();
    }
}
