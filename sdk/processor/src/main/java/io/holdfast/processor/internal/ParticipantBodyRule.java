package io.holdfast.processor.internal;

import com.sun.source.tree.BlockTree;
import com.sun.source.tree.CatchTree;
import com.sun.source.tree.EmptyStatementTree;
import com.sun.source.tree.ExpressionStatementTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.ReturnTree;
import com.sun.source.tree.StatementTree;
import com.sun.source.tree.ThrowTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.TreeScanner;
import io.holdfast.api.internal.contract.Role;
import java.util.List;
import java.util.Set;
import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import org.jspecify.annotations.Nullable;

/** Checks what the methods of participants do: the codes P06 to P12. */
final class ParticipantBodyRule implements BodyRule {

    private static final Set<String> ANY_EXCEPTION = Set.of("Throwable", "Exception", "RuntimeException");
    private static final String[] LOGS = {"org.slf4j.Logger", "java.lang.System.Logger", "java.util.logging.Logger",
            "org.apache.commons.logging.Log", "org.apache.logging.log4j.Logger", "java.io.PrintStream",
            "java.lang.Throwable"};
    private static final String[] REDIS_COUNTERS = {"org.springframework.data.redis.core.ValueOperations",
            "org.springframework.data.redis.core.HashOperations",
            "org.springframework.data.redis.core.BoundValueOperations",
            "org.springframework.data.redis.core.BoundHashOperations"};

    @Override
    public void check(Tree tree, Place place) {
        if (tree instanceof MethodTree || tree instanceof ThrowTree || tree instanceof CatchTree
                || tree instanceof MethodInvocationTree) {
            ExecutableElement method = place.method();
            Role role = place.role();
            if (method == null || role == null) {
                return;
            }
            if (tree instanceof MethodTree declared && declared.getBody() != null) {
                checkBody(declared, role, place);
            } else if (tree instanceof ThrowTree thrown) {
                checkThrow(thrown, role, method, place);
            } else if (tree instanceof CatchTree caught) {
                checkCatch(caught, method, place);
            } else if (tree instanceof MethodInvocationTree call) {
                checkCall(call, method, place);
            }
        }
    }

    private static void checkBody(MethodTree method, Role role, Place place) {
        if (role != Role.CANCEL && role != Role.COMPENSATE) {
            return;
        }
        if (method.getBody().getStatements().isEmpty()) {
            if (role == Role.CANCEL) { // A mail that was sent cannot be taken back: an empty Compensate may be right.
                place.report(method, Message.P06, method.getName());
            }
            return;
        }
        for (MethodTree first : place.siblings(Role::isForCallers)) {
            if (first.getBody() != null && first.getBody().toString().equals(method.getBody().toString())) {
                place.report(method, Message.P07, method.getName(), first.getName());
            }
        }
    }

    private static void checkThrow(ThrowTree thrown, Role role, ExecutableElement method, Place place) {
        if (!role.isForCallers() && thrown.getExpression() instanceof NewClassTree created
                && Inheritance.isA(place.type(created), "io.holdfast.api.RejectedException")) {
            place.report(thrown, Message.P08, method.getSimpleName());
        }
    }

    private static void checkCatch(CatchTree caught, ExecutableElement method, Place place) {
        List<String> types = place.caught(caught).stream().map(TypeText::of).toList();
        if (!throwsOn(caught.getBlock())
                && (types.stream().anyMatch(ANY_EXCEPTION::contains) || onlyLogs(caught.getBlock(), place))) {
            place.report(caught, Message.P09, method.getSimpleName(), String.join(" | ", types));
        }
    }

    static boolean throwsOn(BlockTree block) {
        boolean[] found = {false};
        new TreeScanner<@Nullable Void, @Nullable Void>() {
            @Override
            public @Nullable Void visitThrow(ThrowTree thrown, @Nullable Void nothing) {
                found[0] = true;
                return null;
            }
        }.scan(block, null);
        return found[0];
    }

    private static boolean onlyLogs(BlockTree block, Place place) {
        for (StatementTree statement : block.getStatements()) {
            boolean isLog = statement instanceof ExpressionStatementTree expression
                    && expression.getExpression() instanceof MethodInvocationTree call
                    && place.calls(call, name -> true, LOGS);
            if (!isLog && !(statement instanceof ReturnTree) && !(statement instanceof EmptyStatementTree)) {
                return false;
            }
        }
        return true;
    }

    private static void checkCall(MethodInvocationTree call, ExecutableElement method, Place place) {
        if (place.calls(call, "getConnection"::equals, "javax.sql.DataSource", "java.sql.DriverManager")
                && !place.isUsedInType(ParticipantBodyRule::joinsFence)) {
            place.report(call, Message.P10, method.getSimpleName());
        }
        if (startsElsewhere(call, place) && place.isDropped()) {
            place.report(call, Message.P11, method.getSimpleName());
        }
        if (place.calls(call, name -> name.equals("increment") || name.equals("decrement"), REDIS_COUNTERS)) {
            place.report(call, Message.P12, method.getSimpleName());
        }
    }

    private static boolean joinsFence(Element method) {
        return method.getSimpleName().contentEquals("joining")
                && Inheritance.isA(method.getEnclosingElement(), "io.holdfast.fence.Fence");
    }

    private static boolean startsElsewhere(MethodInvocationTree call, Place place) {
        return place.calls(call, name -> name.equals("runAsync") || name.equals("supplyAsync"),
                "java.util.concurrent.CompletableFuture")
                || place.calls(call, name -> name.equals("execute") || name.equals("submit"),
                        "java.util.concurrent.Executor")
                || place.calls(call, "start"::equals, "java.lang.Thread");
    }
}
