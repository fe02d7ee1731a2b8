package io.holdfast.spring.internal.workflow;

import io.holdfast.client.Workflow;
import io.holdfast.client.internal.participant.ParticipantAdvice.Gate;
import io.holdfast.fence.internal.workflow.RecordedSteps;
import io.holdfast.spring.internal.analysis.ClassCode;
import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.QueryResult;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.jdbc.OperationWatch;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.FenceStyle;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.asm.Type;
import org.springframework.util.ReflectionUtils;

/**
 * Check P17: a step must not change what its workflow has read between steps and still uses, because a replay reads the new value. The uses
 * are those in the class files. Immutable.
 *
 * @param between the fields that the code between the steps uses
 * @param byStep  by the name of a step, the fields that it reads on what it captures, and those that it uses of classes which it neither loads nor creates itself
 * @param throughInterfaces by the class of an object, the fields behind the interfaces by which the code between the steps may call it; all fields if the class files do not show the steps
 * @param copies  whether the code between the steps calls a library that copies properties by their names
 */
public record DecidingReads(Set<Field> between, Map<String, Set<Field>> byStep,
        Function<Class<?>, Set<Field>> throughInterfaces, boolean copies) {

    public static final String CODE = "P17";
    public static final DecidingReads NONE = new DecidingReads(Set.of(), Map.of(), type -> Set.of(), false);

    private static final Logger LOG = LoggerFactory.getLogger(DecidingReads.class);
    private static final Pattern COPIES = Pattern
            .compile("copyProperties|toBean|convertValue|writeValueAs.*|to(Json|JSON).*");
    private static final Pattern SCALAR = Pattern
            .compile(".*\\)([IJZD]|Ljava/(lang/(Long|Integer|Boolean|Double|String)|math/\\w+);)");
    private static final OperationWatch<DecidingReads> OF_OPERATION = new OperationWatch<>(() -> NONE, reads -> {
    });

    public static DecidingReads of(ParticipantDefinition definition, Object participant) {
        if (definition.style() != FenceStyle.STEPS || !CheckSwitches.isOn(definition.beans(), CODE)) {
            return NONE;
        }
        ReachableCode outside = new ReachableCode(definition.beans(), participant, DecidingReads::isStep);
        ReachableCode code = new ReachableCode(definition.beans(), participant);
        Set<Field> between = new HashSet<>();
        Map<String, Set<Field>> byStep = new HashMap<>();
        Set<Class<?>> interfaces = new HashSet<>();
        boolean copies = false;
        try {
            for (Method action : definition.operations().stream().filter(ParticipantDefinition::isAction).toList()) {
                if (code.hidesSteps(action)) {
                    return new DecidingReads(Set.of(), Map.of(), DecidingReads::allFields, false);
                }
                CodeRegion region = outside.regionOf(action);
                fields(outside, region).forEach(between::add);
                region.calls().stream().map(Call::type)
                        .filter(type -> type.isInterface() && !ReachableCode.isLibrary(type))
                        .forEach(interfaces::add);
                copies |= region.calls().stream().anyMatch(DecidingReads::isCopy);
                code.firstLambdasOf(action, DecidingReads::isStep).forEach((task, work) -> {
                    if (task.entry().calls().size() > 1) {
                        // An undo runs in a replay, after all steps.
                        code.capturedFieldsOf(task.lastLambda()).flatMap(member -> code.field(member).stream())
                                .forEach(between::add);
                    }
                    if (task.label() != null) {
                        Set<Field> used = byStep.computeIfAbsent(task.label(), name -> new HashSet<>());
                        Stream.concat(fields(code, work), passedAsAWhole(code, task, work))
                                .filter(field -> !obtains(code, work, field.getDeclaringClass())).forEach(used::add);
                        code.capturedFieldsOf(task.firstLambda()).flatMap(member -> code.field(member).stream())
                                .forEach(used::add);
                    }
                });
            }
            Map<Class<?>, Set<Field>> implemented = new ConcurrentHashMap<>();
            return new DecidingReads(between, byStep, type -> implemented.computeIfAbsent(type,
                    key -> behind(interfaces, key, new ReachableCode(definition.beans(), participant))), copies);
        } catch (LinkageError | TypeNotPresentException e) {
            LOG.debug("The reads of branch {} cannot be checked", definition.branch(), e);
            return NONE;
        }
    }

    private static Set<Field> allFields(Class<?> type) {
        Set<Field> fields = new HashSet<>();
        ReflectionUtils.doWithFields(type, fields::add,
                field -> !Modifier.isStatic(field.getModifiers())
                        && !ReachableCode.isLibrary(field.getDeclaringClass()));
        return fields;
    }

    /** The class files do not show which class an interface stands for, so each of its methods counts. */
    private static Set<Field> behind(Set<Class<?>> interfaces, Class<?> type, ReachableCode code) {
        Set<String> methods = interfaces.stream().filter(one -> one.isAssignableFrom(type))
                .flatMap(one -> Stream.of(one.getMethods())).map(ClassCode::signature).collect(Collectors.toSet());
        return methods.isEmpty()
                ? Set.of()
                : fields(code, code.regionOf(type, methods::contains)).collect(Collectors.toSet());
    }

    private static boolean isStep(ClassCode.Member callee) {
        return callee.owner().equals(Workflow.class.getName());
    }

    private static Stream<Field> fields(ReachableCode code, CodeRegion region) {
        return region.fields().flatMap(member -> code.field(member).stream());
    }

    /** The fields of the captured objects that a step may hand to a mapper or to a library that copies them. */
    private static Stream<Field> passedAsAWhole(ReachableCode code, ClassCode.Task task, CodeRegion work) {
        List<Field> fields = new ArrayList<>();
        code.capturedBy(task.firstLambda()).filter(type -> work.calls().stream().anyMatch(call -> takes(call, type)))
                .forEach(type -> ReflectionUtils.doWithFields(type, fields::add,
                        field -> !Modifier.isStatic(field.getModifiers())));
        return fields.stream();
    }

    private static boolean takes(Call call, Class<?> type) {
        if (WritingCalls.includes(call)) {
            return call.signature().contains(Type.getDescriptor(type))
                    || call.signature().contains("(Ljava/lang/Object;)")
                            && WritingCalls.entitiesOf(call).anyMatch(type::isAssignableFrom);
        }
        return isCopy(call);
    }

    private static boolean isCopy(Call call) {
        return call.signature().contains("(Ljava/lang/Object;") && COPIES.matcher(call.methodName()).matches();
    }

    /** Whether a step may use another instance than the one of its workflow. */
    private static boolean obtains(ReachableCode code, CodeRegion work, Class<?> type) {
        return work.created().anyMatch(type.getName()::equals) && !copiesInstanceOf(work, type) || work.calls().stream()
                .anyMatch(call -> WritingCalls.isQueryOfAnyEntity(call)
                        ? mayUseRepositoryOf(code, work, type)
                        : WritingCalls.isQuery(call) && !SCALAR.matcher(call.signature()).matches()
                                && mayReturn(WritingCalls.receiverOf(call), type));
    }

    /** The copy of a data class or of Lombok has the values of its original. */
    private static boolean copiesInstanceOf(CodeRegion work, Class<?> type) {
        return work.calls().stream()
                .anyMatch(call -> call.type() == type
                        && call.methodName().matches("copy(\\$default)?|toBuilder|with[A-Z].*"));
    }

    /** An extension function of Kotlin is static, so only the fields that a step uses tell which repository it gets. */
    private static boolean mayUseRepositoryOf(ReachableCode code, CodeRegion work, Class<?> type) {
        List<Class<?>> repositories = fields(code, work).<Class<?>>map(Field::getType)
                .filter(RepositoriesBetweenSteps::isRepository).toList();
        return repositories.isEmpty() || repositories.stream().anyMatch(repository -> mayReturn(repository, type));
    }

    private static boolean mayReturn(Class<?> queried, Class<?> type) {
        return WritingCalls.entitiesOf(queried).findAny().isEmpty()
                || WritingCalls.entitiesOf(queried).anyMatch(type::isAssignableFrom);
    }

    @SuppressWarnings("ReferenceEquality") // a workflow may use no field
    boolean isOn() {
        return this != NONE;
    }

    public Gate within(Gate fence) {
        return isOn() ? OF_OPERATION.within(fence, () -> this) : fence;
    }

    /** Those of the workflow on this thread. */
    public static DecidingReads current() {
        DecidingReads reads = OF_OPERATION.current();
        return reads == null ? NONE : reads;
    }

    /** The fields of an object that the workflow may still use after these steps. */
    public Set<Field> usedOf(Object object, List<String> passedSteps) {
        Set<Field> used = Stream.concat(between.stream(), byStep.entrySet().stream()
                .filter(step -> !passedSteps.contains(step.getKey())).flatMap(step -> step.getValue().stream()))
                .collect(Collectors.toSet());
        used.addAll(throughInterfaces.apply(object.getClass()));
        Set<String> copied = copies ? used.stream().map(Field::getName).collect(Collectors.toSet()) : Set.of();
        used.removeIf(field -> !field.getDeclaringClass().isInstance(object));
        if (!copied.isEmpty() && !ReachableCode.isLibrary(object.getClass())) {
            ReflectionUtils.doWithFields(object.getClass(), used::add,
                    field -> copied.contains(field.getName()) && !Modifier.isStatic(field.getModifiers()));
        }
        return used;
    }

    /** @param query repeats it at the end of each later step; null if that is not possible, so that only a replay can compare it */
    void watch(RecordedSteps steps, String name, List<?> rows, @Nullable Supplier<List<?>> query) {
        if (rows.size() > QueryResult.MAX_ROWS) {
            return;
        }
        Object sample = rows.isEmpty() ? null : rows.get(0);
        // The fields of a lazy proxy are empty.
        Object read = sample == null || sample.getClass().getName().contains("$HibernateProxy") ? "" : sample;
        steps.checks().watch(() -> {
            QueryResult result = new QueryResult(rows, usedOf(read, List.of()));
            return new WatchedRead(name, result, passed -> usedOf(read, passed),
                    query == null ? null : used -> result.change(query, used).map(change -> change + " of " + name));
        });
    }

    /** @param change describes what differs, in the transaction of a step, in these fields of the entity */
    public void watchEntity(RecordedSteps steps, String name, Object entity,
            Function<Set<Field>, Optional<String>> change) {
        steps.checks().watch(() -> new WatchedRead(name, new QueryResult(List.of(entity), usedOf(entity, List.of())),
                passed -> usedOf(entity, passed), change));
    }
}
