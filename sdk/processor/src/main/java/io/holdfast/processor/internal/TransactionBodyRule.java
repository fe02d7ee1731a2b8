package io.holdfast.processor.internal;

import com.sun.source.tree.CatchTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.TryTree;
import java.util.List;
import java.util.Set;
import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.util.ElementFilter;
import org.jspecify.annotations.Nullable;

/** Checks what happens inside global transactions, and calls that miss them: the codes T10 to T15. */
final class TransactionBodyRule implements BodyRule {

    /** What a branch call may throw, and the types above. */
    private static final Set<String> OF_FAILED_TRY = Set.of("java.lang.Throwable", "java.lang.Exception",
            "java.lang.RuntimeException", "io.holdfast.api.RejectedException", "io.holdfast.api.HoldfastException",
            "io.holdfast.api.CancelledException");

    private static final List<String> REPOSITORY_WRITES = List.of("save", "delete", "insert", "update", "persist");
    private static final Set<String> JDBC_WRITES = Set.of("update", "batchUpdate");
    private static final Set<String> JPA_WRITES = Set.of("persist", "merge", "remove");
    private static final String[] JDBC = {"org.springframework.jdbc.core.JdbcOperations",
            "org.springframework.jdbc.core.namedparam.NamedParameterJdbcOperations",
            "org.springframework.jdbc.core.simple.JdbcClient.StatementSpec"};
    private static final String[] ENTITY_MANAGER = {"jakarta.persistence.EntityManager",
            "javax.persistence.EntityManager"};

    private static final String[] RETRY = {"org.springframework.resilience.annotation.Retryable",
            "org.springframework.retry.annotation.Retryable", "io.github.resilience4j.retry.annotation.Retry",
            "org.eclipse.microprofile.faulttolerance.Retry"};
    private static final String[] HTTP_CLIENTS = {"org.springframework.web.client.RestClient",
            "org.springframework.web.reactive.function.client.WebClient"};

    @Override
    public void check(Tree tree, Place place) {
        if (tree instanceof TryTree tried) {
            checkCatches(tried, place);
        } else if (tree instanceof MemberReferenceTree reference) {
            checkSelfCall(reference, place.meaning(reference), isSelf(reference.getQualifierExpression()), place);
        } else if (tree instanceof NewClassTree created) {
            checkCreation(created, place);
        } else if (tree instanceof MethodInvocationTree call) {
            Element method = place.called(call);
            ExpressionTree name = call.getMethodSelect();
            checkSelfCall(call, method, name instanceof IdentifierTree
                    || name instanceof MemberSelectTree select && isSelf(select.getExpression()), place);
            if (leavesThread(call, place)) {
                checkThread(call, call.getArguments(), place);
            }
            checkWrite(call, place);
            checkRetry(call, method, place);
            if (place.calls(call, "create"::equals, HTTP_CLIENTS)) {
                checkClient(call, place);
            }
        }
    }

    private static void checkCatches(TryTree tried, Place place) {
        if (!place.isInTransaction() || !place.uses(tried.getBlock(), Roles::isCalledByCallers)) {
            return;
        }
        for (CatchTree caught : tried.getCatches()) {
            if (place.caught(caught).stream().anyMatch(TransactionBodyRule::isOfFailedTry)
                    && !ParticipantBodyRule.throwsOn(caught.getBlock())) {
                ExecutableElement method = place.method();
                if (place.isInBody() || method == null) {
                    place.report(caught, Message.T10_BODY);
                } else {
                    place.report(caught, Message.T10, method.getSimpleName());
                }
            }
        }
    }

    private static boolean isOfFailedTry(Element type) {
        return type instanceof TypeElement caught && OF_FAILED_TRY.contains(caught.getQualifiedName().toString());
    }

    /** A private method may be called within a transaction, which such a call then joins; outside, the branch itself throws. */
    private static void checkSelfCall(Tree tree, @Nullable Element called, boolean isSelf,
            Place place) {
        if (isSelf && called != null && Annotations.has(called, Annotations.GLOBAL_TRANSACTION)
                && !place.isInTransaction()) {
            ExecutableElement caller = place.method();
            if (caller == null || !caller.getModifiers().contains(Modifier.PRIVATE)) {
                place.report(tree, Message.T11, called.getSimpleName());
            }
        }
    }

    private static boolean isSelf(ExpressionTree object) {
        return object instanceof IdentifierTree name
                && (name.getName().contentEquals("this") || name.getName().contentEquals("super"))
                || object instanceof MemberSelectTree select && select.getIdentifier().contentEquals("this");
    }

    /** Executors are left out: one that Spring injects, or that {@code propagating} gave, takes the transaction along. */
    private static boolean leavesThread(MethodInvocationTree call, Place place) {
        return call.getArguments().size() == 1
                && place.calls(call, name -> name.endsWith("Async"), "java.util.concurrent.CompletableFuture",
                        "java.util.concurrent.CompletionStage")
                || isParallel(call);
    }

    private static boolean isParallel(MethodInvocationTree call) {
        ExpressionTree object = call;
        while (object instanceof MethodInvocationTree before
                && before.getMethodSelect() instanceof MemberSelectTree select) {
            if (select.getIdentifier().contentEquals("parallelStream")
                    || select.getIdentifier().contentEquals("parallel")) {
                return true;
            }
            object = select.getExpression();
        }
        return false;
    }

    private static void checkThread(Tree tree, List<? extends ExpressionTree> work, Place place) {
        if (place.isInTransaction()
                && work.stream().anyMatch(part -> place.uses(part, Roles::isCalledByCallers, "propagating"))) {
            place.report(tree, Message.T12);
        }
    }

    private static void checkWrite(MethodInvocationTree call, Place place) {
        boolean writes = place.calls(call, name -> REPOSITORY_WRITES.stream().anyMatch(name::startsWith),
                "org.springframework.data.repository.Repository")
                || place.calls(call, JDBC_WRITES::contains, JDBC)
                || place.calls(call, JPA_WRITES::contains, ENTITY_MANAGER);
        ExecutableElement method = place.method();
        if (writes && place.isInTransaction() && place.role() == null
                && (method == null || !Annotations.isTransactional(method))) {
            place.report(call, Message.T13,
                    place.isInBody() || method == null ? "the body" : method.getSimpleName());
        }
    }

    private static void checkRetry(MethodInvocationTree call, @Nullable Element called,
            Place place) {
        ExecutableElement method = place.method();
        if (method != null && Roles.isCalledByCallers(called) && Annotations.has(method, RETRY)
                && !place.isInTransaction() && place.role() == null) {
            place.report(call, Message.T14, method.getSimpleName());
        }
    }

    private static void checkCreation(NewClassTree created, Place place) {
        Element type = place.meaning(created.getIdentifier());
        if (Inheritance.isA(type, "java.lang.Thread")) {
            checkThread(created, created.getArguments(), place);
        } else if (type instanceof TypeElement named
                && named.getQualifiedName().contentEquals("org.springframework.web.client.RestTemplate")) {
            checkClient(created, place);
        }
    }

    private static void checkClient(Tree tree, Place place) {
        List<TypeElement> around = place.types();
        if (!around.isEmpty() && ElementFilter.methodsIn(around.get(0).getEnclosedElements()).stream()
                .anyMatch(method -> Annotations.has(method, Annotations.GLOBAL_TRANSACTION))) {
            place.report(tree, Message.T15);
        }
    }
}
