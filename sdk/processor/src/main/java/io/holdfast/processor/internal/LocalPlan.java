package io.holdfast.processor.internal;

import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.ExpressionStatementTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds a plan in a local variable that cannot run on any path. Every use of the variable other than a builder call may run the plan, and
 * so may the owner of a plan that was created elsewhere.
 */
final class LocalPlan extends TreeScanner<@Nullable Void, @Nullable Void> {

    private static final Set<String> ADDERS = Set.of("and", "then");
    private static final Set<String> OPTIONS = Set.of("gid", "label", "deadline", "waitUpTo");

    private final VariableTree variable;
    private final Place place;
    private boolean hasCalls;
    private boolean mayRun;

    private LocalPlan(VariableTree variable, Place place) {
        this.variable = variable;
        this.place = place;
    }

    /** @param scope the block that declares the variable */
    static boolean isNeverRun(VariableTree variable, Tree scope, Place place) {
        LocalPlan plan = new LocalPlan(variable, place);
        if (variable.getInitializer() != null) {
            plan.assign(variable.getInitializer());
        }
        plan.scan(scope, null);
        return plan.hasCalls && !plan.mayRun;
    }

    @Override
    public @Nullable Void visitExpressionStatement(ExpressionStatementTree statement, @Nullable Void nothing) {
        ExpressionTree expression = statement.getExpression();
        if (expression instanceof AssignmentTree assignment && isVariable(assignment.getVariable())) {
            assign(assignment.getExpression());
        } else if (!followBuilderCalls(expression)) {
            scan(expression, null);
        }
        return null;
    }

    @Override
    public @Nullable Void visitIdentifier(IdentifierTree name, @Nullable Void nothing) {
        mayRun |= isVariable(name);
        return null;
    }

    private void assign(ExpressionTree value) {
        if (value.getKind() != Tree.Kind.NULL_LITERAL && !followBuilderCalls(value)) {
            mayRun = true;
        }
    }

    /** Scans a chain of builder calls on the variable or on a new plan. Returns false, without scanning, for any other expression. */
    private boolean followBuilderCalls(ExpressionTree expression) {
        if (!(expression instanceof MethodInvocationTree call
                && call.getMethodSelect() instanceof MemberSelectTree select)) {
            return isVariable(expression);
        }
        String name = select.getIdentifier().toString();
        boolean isBuilderCall = ADDERS.contains(name) || OPTIONS.contains(name);
        if (CallerBodyRule.createsPlan(call, place)) {
            scan(select, null);
        } else if (!isBuilderCall || !followBuilderCalls(select.getExpression())) {
            return false;
        }
        hasCalls |= ADDERS.contains(name);
        scan(call.getArguments(), null);
        return true;
    }

    private boolean isVariable(Tree tree) {
        return tree instanceof IdentifierTree name && name.getName().contentEquals(variable.getName())
                && Objects.equals(place.meaning(name), place.meaning(variable));
    }
}
