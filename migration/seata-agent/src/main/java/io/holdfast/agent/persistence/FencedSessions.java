package io.holdfast.agent.persistence;

import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Spring;
import io.holdfast.agent.protocol.Veto;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/**
 * The JPA and MyBatis sessions of a fenced method. The fence keeps them across all its transactions and statements, which the method
 * expects only if it declares one transaction. Confined to its thread.
 */
public final class FencedSessions {
    /** {@code REQUIRED} and {@code MANDATORY}. */
    private static final List<Integer> JOINING = Arrays.asList(0, 2);
    private static final ThreadLocal<@Nullable FencedSessions> CURRENT = new ThreadLocal<>();

    private final @Nullable FencedSessions outer = CURRENT.get();
    /** Spring names a declared transaction after its method. A Try begins that before its body is entered. */
    private final Set<String> transactions = new HashSet<>();
    private boolean isAlwaysDeclared;
    private boolean isCommitting;
    private @Nullable String method;

    private FencedSessions() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(ElementMatchers.named("org.hibernate.engine.jdbc.internal.StatementPreparerImpl"),
                        ElementMatchers.nameStartsWith("prepare"),
                        call -> requireDeclared("keeps entities managed")),
                Hook.on(ElementMatchers.named("org.apache.ibatis.executor.BatchExecutor"),
                        ElementMatchers.named("doUpdate"),
                        call -> requireDeclared("defers a MyBatis batch")));
    }

    public static FencedSessions enter() {
        FencedSessions sessions = new FencedSessions();
        CURRENT.set(sessions);
        return sessions;
    }

    public void leave() {
        CURRENT.set(outer);
    }

    /** Call this before the body of an action or of its phase 2. */
    public static void enterMethod(Object bean, String name) {
        FencedSessions current = CURRENT.get();
        if (current != null && current.method == null) {
            current.method = Spring.targetClassOf(bean).getName() + "." + name;
        }
    }

    /** For a fence that the application itself calls. */
    public void declare() {
        isAlwaysDeclared = true;
    }

    public boolean hasEnteredMethod() {
        return method != null;
    }

    /** For an outermost transaction that joins the fence. */
    public void begin(Object definition) {
        if (JOINING.contains((Integer) Members.get(definition, "getPropagationBehavior"))
                && !(Boolean) Members.get(definition, "isReadOnly")) {
            transactions.add(String.valueOf(Members.call(definition, "getName")));
        }
    }

    /** The fence would flush only after the aspects of the method have cleared their thread-local values. */
    public void commit() {
        if (isDeclared()) {
            BoundSessions.flushMyBatis();
            BoundSessions.flushEntities();
        }
        transactions.clear();
    }

    /** Hibernate may still verify versions and write audit rows afterwards. */
    public void beforeFenceCommits() {
        if (BoundSessions.havePendingChanges()) {
            throw new IllegalStateException(Veto
                    .refuse("a fence would store an entity that has changed outside the @Transactional of its method."
                            + " Give the method that annotation, and end it with flush() and clear()"));
        }
        isCommitting = true;
    }

    static boolean areActive() {
        return CURRENT.get() != null;
    }

    static boolean areUndeclared() {
        FencedSessions current = CURRENT.get();
        return current != null && !current.isDeclared() && !current.isCommitting;
    }

    private boolean isDeclared() {
        return isAlwaysDeclared || transactions.contains(method);
    }

    private static @Nullable Completion requireDeclared(String effect) {
        if (areUndeclared()) {
            throw new IllegalStateException(Veto.refuse("a fence " + effect + " until its method has returned."
                    + " Check that the method is correct as one transaction, and give it a writing @Transactional with the propagation REQUIRED"));
        }
        return null;
    }
}
