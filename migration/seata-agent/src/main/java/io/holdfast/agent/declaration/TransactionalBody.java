package io.holdfast.agent.declaration;

import io.holdfast.agent.connection.GlobalBoundaries;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.CallStack;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.regex.Pattern;
import net.bytebuddy.description.annotation.AnnotationDescription;
import org.jspecify.annotations.Nullable;

/** Checks the body of a method with {@code @GlobalTransactional} or {@code @GlobalLock}. */
final class TransactionalBody {

    private static final Pattern DISPATCH = Pattern
            .compile("io\\.holdfast\\.agent\\.|(java\\.lang|jdk\\.internal|sun)\\.(reflect|invoke)\\.");
    private static final Pattern CONTAINER = Pattern
            .compile("org\\.springframework\\.(beans|(web\\.)?context\\.support|boot\\.context\\.properties)\\.");

    private TransactionalBody() {
    }

    static @Nullable Completion enter(Call call, Declaration declaration) {
        AnnotationDescription transaction = declaration.transaction;
        if (transaction == null && !declaration.needsLock || Types.isGenerated(call.type())) {
            return null;
        }
        String method = call.type().getName() + "." + call.name();
        String xid = Seata.xid();
        boolean isLauncher = TransactionScope.claim(xid, call);
        if (!declaration.admits(isLauncher)) {
            if (declaration.isImplicit && isLifecycleCallback()) {
                return null;
            }
            throw notApplied(declaration, method,
                    (declaration.isImplicit
                            ? "The annotation of a class covers all its public methods, even inherited ones. "
                            : "")
                            + "Annotate a public, non-final method of a scanned singleton bean directly,"
                            + " and call it from another bean. The bean's name must not end in Config, Configuration or"
                            + " Properties. Leave disableGlobalTransaction and degradeCheck off");
        }
        if (transaction != null && xid == null) {
            return null;
        }
        if (transaction != null && declaration.propagation != Propagation.SUPPORTS && Seata.mode() != Seata.Mode.AT
                && Seata.mode() != Seata.Mode.XA) {
            throw new IllegalStateException(
                    Veto.refuse(method + " has @GlobalTransactional, but within an action or a state, its writes commit"
                            + " locally and no rollback undoes them. Call a method with one local transaction"));
        }
        if (isLauncher && transaction != null) {
            Objects.requireNonNull(TransactionScope.launcherOf(xid)).adopt(new RollbackRules(transaction));
        }
        // Under the annotation of a class, a method may catch the exception of another of its own.
        boolean isBoundary = isLauncher || !declaration.isImplicit;
        return () -> {
            if (xid != null) {
                GlobalBoundaries.reportIfDropped(xid, method);
            }
            Throwable failure = call.failure();
            if (failure == null) {
                Object result = Results.requireFinished(call.result(), method);
                if (transaction != null) {
                    TransactionScope.noteResult(method, result);
                }
            } else if (isBoundary && transaction != null && xid != null
                    && new RollbackRules(transaction).demandRollback(failure)) {
                TransactionScope.fail(xid, method + " has thrown " + failure.getClass().getName());
                if (isLauncher) {
                    TransactionScope.requireRollback(xid);
                }
            }
        };
    }

    /** For a method that a library implements. */
    static void requireContext(Call dispatch, Method method, Declaration declaration) {
        if ((declaration.transaction != null || declaration.needsLock)
                && !declaration.admits(TransactionScope.claim(Seata.xid(), dispatch))) {
            throw notApplied(declaration, method.getDeclaringClass().getName() + "." + method.getName(),
                    "Move it from this client, mapper or repository to a method of a bean that calls it");
        }
    }

    private static IllegalStateException notApplied(Declaration declaration, String method, String remedy) {
        return new IllegalStateException(Veto.refuse("the client has not applied "
                + (declaration.propagation == null
                        ? "@GlobalLock"
                        : "@GlobalTransactional(" + declaration.propagation + ")")
                + " to " + method + ". " + remedy));
    }

    /** The annotation of a class is not meant for the setters and callbacks with which Spring builds the bean. */
    private static boolean isLifecycleCallback() {
        return CallStack.classNames()
                .filter(name -> !DISPATCH.matcher(name).lookingAt()).skip(1).limit(1)
                .anyMatch(caller -> CONTAINER.matcher(caller).lookingAt());
    }
}
