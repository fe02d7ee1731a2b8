package io.holdfast.spring.internal.check;

import io.holdfast.client.TransactionContext;
import io.holdfast.spring.internal.analysis.ClassCode;
import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.CoroutineBuilders;
import io.holdfast.spring.internal.analysis.Handoff;
import io.holdfast.spring.internal.analysis.IndependentCode;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.ReservingCalls;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.MergedAnnotations;

/**
 * Refuses bodies and operations that wait for effects on another thread, which no rollback or cancel undoes. At run time such a thread cannot
 * always be traced to its transaction.
 */
public final class AwaitedTaskCheck {

    static final String CODE = "T12";
    private static final String WITHOUT_TRANSACTION = "outside the global transaction, so its effects would remain"
            + " after a cancellation";
    private static final String ADD_ELEMENT = "Use runBlocking(TransactionElement.current()) in the transaction body";
    private static final String PROPAGATE = "Wrap its task in TransactionContext.propagating";
    private static final String ENTITY_MANAGER = "jakarta.persistence.EntityManager";
    private static final Pattern COLLECTION_CHANGE = Pattern.compile(
            "(java\\.util\\.(Collection|List|Set|Map)|kotlin\\.collections\\.CollectionsKt)\\.(add|remove|retain|put|clear).*");

    private AwaitedTaskCheck() {
    }

    public static boolean isOn(ConfigurableListableBeanFactory beans) {
        return CheckSwitches.isOn(beans, CODE);
    }

    /** The code that this check reads: all except the blocks of {@code independently}, whose effects are meant to remain. */
    public static ReachableCode codeOf(ConfigurableListableBeanFactory beans, Object bean) {
        return new ReachableCode(beans, bean, IndependentCode::beginsBlock);
    }

    /** @throws WrongSetupException if a task of an operation or step writes */
    public static void verifyOperation(ReachableCode code, Method operation) {
        for (AwaitedTask task : AwaitedTask.of(code, operation)) {
            for (Call call : task.calls()) {
                if (writes(task, call)) {
                    throw refusal(task, call, "outside the database transaction of its branch, so the write would"
                            + " remain when the operation fails", "Perform the write on the branch's thread");
                }
            }
            requireNoDetachedChange(task, code.regionOf(operation));
        }
    }

    /** For an operation whose calls would commit one by one without its fence. {@code UncommittedTables} checks the tasks that carry it. */
    public static void requireNoReadOfWrites(ReachableCode code, Method operation) {
        for (AwaitedTask task : AwaitedTask.of(code, operation)) {
            List<Call> queries = task.calls().stream().filter(WritingCalls::isAnyQuery).toList();
            if (task.handoff() == Handoff.TASK || queries.isEmpty()) {
                continue;
            }
            for (Call write : code.before(task.lambdas().task(), operation)) {
                queries.stream().filter(query -> mayReadWriteOf(query, write)).findFirst().ifPresent(query -> {
                    throw new WrongSetupException("[holdfast " + CODE + "] " + task.path() + " waits for "
                            + task.handoff().description() + " that calls " + WritingCalls.name(query) + " after "
                            + WritingCalls.name(write) + ". It runs on another connection, and would not see that"
                            + " write: the fence commits when the operation ends.",
                            "Read on the thread of the branch, or before the write. If the query does not depend on"
                                    + " the write, make the operation @Transactional.");
                });
            }
        }
    }

    /** Only a repository or mapper tells its entity. */
    private static boolean mayReadWriteOf(Call query, Call write) {
        boolean isChange = WritingCalls.changesEntity(write) && write.signature().endsWith(")V");
        List<Class<?>> written = isChange ? List.of(write.type()) : WritingCalls.entitiesOf(write).toList();
        List<Class<?>> read = WritingCalls.entitiesOf(query).toList();
        return (isChange || WritingCalls.includes(write))
                && (written.isEmpty() || read.isEmpty() || written.stream().anyMatch(read::contains));
    }

    /** @param refusesWrites whether a body may write only through branches */
    public static void verifyBody(ReachableCode code, Method method, CodeRegion body, boolean refusesWrites) {
        if (!withElement(body).isEmpty()) {
            requireEarlyElement(code, method, body);
        }
        if (!usesContext(body, "propagating")) {
            SharedFutureCheck.verify(code, method, body);
        }
        for (AwaitedTask task : AwaitedTask.ofBody(code, method, body)) {
            if (refusesWrites) {
                task.calls().stream().filter(call -> writes(task, call)).findFirst().ifPresent(call -> {
                    throw refusal(task, call, "outside a branch, so the write would remain after a cancellation",
                            "Move the write into a branch");
                });
                requireNoDetachedChange(task, body);
            }
            switch (task.handoff()) {
                case COROUTINE, COROUTINE_WITHOUT_CONTEXT -> {
                    if (lacksElement(task, code, method, body)) {
                        requireNoReservation(task, body, ADD_ELEMENT);
                        requireNoSharedWorker(task, code, method);
                    }
                }
                case COROUTINE_IN_OTHER_SCOPE -> requireNoReservation(task, body,
                        "Pass TransactionElement.current() to its builder, such as async or mono");
                case THREAD, UNTRACED_TASK -> {
                    if (!usesContext(body, "send|headers")
                            && !(task.mayBeWrapped() && usesContext(body, "propagating"))) {
                        requireNoReservation(task, body, PROPAGATE);
                    }
                }
                case TASK, PARALLEL_STREAM -> {
                    if (task.isOnCommonPool() && !usesContext(body, "propagating")) {
                        task.calls().stream().filter(ReservingCalls::isTransactional).findFirst().ifPresent(call -> {
                            throw refusal(task, call, WITHOUT_TRANSACTION, PROPAGATE);
                        });
                    }
                    // Only the other service knows whether a request has an effect.
                    task.announce(code, method);
                }
                default -> {
                    // It carries the transaction, or is recognized at run time.
                }
            }
        }
    }

    /** At run time, such a task cannot be told from that of a concurrent request without a transaction, whose write would be refused too. */
    static void verifyAsyncHandler(ReachableCode code, Method handler) {
        if (usesContext(code.regionOf(handler), "propagating")) {
            return;
        }
        for (AwaitedTask task : AwaitedTask.ofResponse(code, handler)) {
            task.calls().stream().filter(call -> writes(task, call)).findFirst().ifPresent(call -> {
                throw refusal(task, call, "outside a branch, so the write would remain after a cancellation",
                        "An asynchronous response may wait for any task of its handler. Move the write into a branch");
            });
        }
    }

    private static boolean usesContext(CodeRegion body, String methods) {
        return body.calls().stream()
                .anyMatch(call -> call.type() == TransactionContext.class && call.methodName().matches(methods));
    }

    private static void requireNoReservation(AwaitedTask task, CodeRegion body, String action) {
        ReservingCalls.firstIn(task.region(), body).ifPresent(call -> {
            throw refusal(task, call, WITHOUT_TRANSACTION, action);
        });
    }

    /** A branch call throws on a thread without a transaction, but such a worker has that of the coroutine which has started it. */
    private static void requireNoSharedWorker(AwaitedTask task, ReachableCode code, Method method) {
        if (code.callsBranch(task.region())
                && code.fieldsOf(method, Object.class).stream().anyMatch(DispatcherFields::isLimited)) {
            throw new WrongSetupException("[holdfast " + CODE + "] " + task.path() + " calls a branch on a dispatcher"
                    + " with limited parallelism, whose worker may carry the transaction of another caller.",
                    ADD_ELEMENT + ".");
        }
    }

    /** Each {@code runBlocking} begins with an empty context, whatever the others of the body have. */
    private static boolean lacksElement(AwaitedTask task, ReachableCode code, Method method, CodeRegion body) {
        return withElement(body).isEmpty() || code.lambdasOf(method).stream()
                .filter(outer -> body.passes(outer.task())
                        && (outer.task().handoff() == Handoff.COROUTINE_WITHOUT_CONTEXT
                                || outer.task().callee().name().matches("runBlockingK?\\$default")))
                .anyMatch(outer -> {
                    CodeRegion coroutine = code.regionOf(outer);
                    return !mayHaveElement(coroutine) && (outer.task().equals(task.lambdas().task())
                            || coroutine.passes(task.lambdas().task()));
                });
    }

    private static boolean mayHaveElement(CodeRegion region) {
        return !withElement(region).isEmpty()
                || region.bodies().stream().anyMatch(body -> body.obtained().contains(CoroutineBuilders.ELEMENT));
    }

    /** An element that is obtained only after a change of the thread has no transaction to carry. */
    private static void requireEarlyElement(ReachableCode code, Method method, CodeRegion body) {
        for (ReachableCode.Lambdas lambdas : code.lambdasOf(method)) {
            Handoff handoff = lambdas.task().handoff();
            if ((handoff == Handoff.COROUTINE || handoff == Handoff.COROUTINE_WITHOUT_CONTEXT)
                    && body.passes(lambdas.task())
                    && withElement(code.regionOf(lambdas)).containsAll(withElement(body))) {
                requireNoReservation(new AwaitedTask(code, lambdas, handoff), body, ADD_ELEMENT);
            }
        }
    }

    private static List<ClassCode.Body> withElement(CodeRegion region) {
        return region.bodies().stream().filter(body -> body.calls().stream()
                .anyMatch(call -> call.owner().equals(CoroutineBuilders.ELEMENT))).toList();
    }

    /** No statement follows such a change, so nothing would refuse it at run time. */
    private static void requireNoDetachedChange(AwaitedTask task, CodeRegion caller) {
        for (Call change : caller.calls()) {
            if (changesEntity(change, caller) && isLoadedOnlyBy(task, change.type(), caller)) {
                throw new WrongSetupException("[holdfast " + CODE + "] " + task.path() + " waits for "
                        + task.handoff().description() + " that loads " + change.type().getSimpleName()
                        + ". That entity is detached, so JPA would not save a change through "
                        + WritingCalls.name(change) + ".",
                        "Load and change the entity on a branch's thread. If the change should not be saved, disable"
                                + " the check:\n\n" + CheckSwitches.SETTING + "=" + CODE);
            }
        }
    }

    /** Also through the getter of a collection or embedded object, if the caller changes such an object that it has not created. */
    private static boolean changesEntity(Call call, CodeRegion caller) {
        if (WritingCalls.changesEntity(call)) {
            return call.signature().endsWith(")V");
        }
        Class<?> part = WritingCalls.isOfEntity(call) ? call.method().map(Method::getReturnType).orElse(null) : null;
        if (part == null) {
            return false;
        }
        if (Collection.class.isAssignableFrom(part) || Map.class.isAssignableFrom(part)) {
            return caller.bodies().stream().anyMatch(body -> changesResultOf(call, body));
        }
        return MergedAnnotations.from(part).isPresent("jakarta.persistence.Embeddable")
                && caller.created().noneMatch(part.getName()::equals) && caller.calls().stream()
                        .anyMatch(other -> other.type() == part && other.signature().matches("[^<].*\\)V"));
    }

    private static boolean changesResultOf(Call getter, ClassCode.Body body) {
        return body.calls().stream().anyMatch(call -> call.signature().equals(getter.signature()))
                && body.created().stream().noneMatch(type -> type.startsWith("java.util."))
                && body.calls().stream()
                        .anyMatch(call -> COLLECTION_CHANGE.matcher(call.owner() + "." + call.name()).matches());
    }

    /** Whether a task queries an entity, and its caller neither creates, saves nor queries one in another way. */
    private static boolean isLoadedOnlyBy(AwaitedTask task, Class<?> entity, CodeRegion caller) {
        List<String> queries = task.calls().stream().filter(call -> accesses(call, entity)).map(Call::signature)
                .toList();
        return !queries.isEmpty() && caller.created().noneMatch(entity.getName()::equals)
                && caller.calls().stream().filter(call -> accesses(call, entity))
                        .allMatch(call -> !WritingCalls.includes(call) && queries.contains(call.signature()));
    }

    private static boolean accesses(Call call, Class<?> entity) {
        return WritingCalls.isQueryOfAnyEntity(call) || call.type().getName().equals(ENTITY_MANAGER)
                || (WritingCalls.isQuery(call) || WritingCalls.includes(call))
                        && WritingCalls.entitiesOf(call).anyMatch(entity::isAssignableFrom);
    }

    private static boolean writes(AwaitedTask task, Call call) {
        return WritingCalls.includes(call)
                || WritingCalls.changesEntity(call) && task.calls().stream().anyMatch(WritingCalls::beginsTransaction);
    }

    private static WrongSetupException refusal(AwaitedTask task, Call call, String problem, String action) {
        return new WrongSetupException("[holdfast " + CODE + "] " + task.path() + " waits for "
                + task.handoff().description() + " that calls " + WritingCalls.name(call) + ". That runs " + problem
                + ".",
                action + ". If the effect should remain, run it in TransactionContext.independently, or disable the"
                        + " check:\n\n" + CheckSwitches.SETTING + "=" + CODE);
    }
}
