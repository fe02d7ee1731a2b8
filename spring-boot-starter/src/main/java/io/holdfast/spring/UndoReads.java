package io.holdfast.spring;

import io.holdfast.client.Fingerprint;
import io.holdfast.client.Workflow;
import io.holdfast.spring.ReachableCode.Call;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fields that the undos of a workflow read through accessors, according to its class files. Immutable.
 *
 * @param savesObjects whether an undo writes, or filters by, a whole entity that it has not loaded itself
 */
record UndoReads(Set<Property> properties, boolean savesObjects) implements Predicate<Field> {

    static final UndoReads NONE = new UndoReads(Set.of(), false);

    private static final Logger LOG = LoggerFactory.getLogger(UndoReads.class);
    private static final Pattern WITH_UNDO = Pattern.compile("step\\(.*(Runnable;Ljava/lang/Runnable|Consumer);\\).*");
    private static final Pattern SAVES = Pattern
            .compile(
                    "(save|saveAndFlush|saveOrUpdate|insert|updateById|merge|query|lambdaQuery|update|lambdaUpdate)\\(Ljava/lang/Object;\\).*");

    /** @param name in lower case */
    record Property(Class<?> type, String name) {}

    static UndoReads of(ParticipantDefinition definition, Object participant) {
        if (definition.style() != FenceStyle.STEPS) {
            return NONE;
        }
        ReachableCode code = new ReachableCode(definition.beans(), participant);
        try {
            List<Call> calls = definition.operations().stream().filter(ParticipantDefinition::isAction)
                    .flatMap(action -> code.fromLastLambdas(action, UndoReads::takesUndo).stream()).toList();
            return new UndoReads(calls.stream().flatMap(UndoReads::properties).collect(Collectors.toUnmodifiableSet()),
                    calls.stream().anyMatch(call -> SAVES.matcher(call.signature()).matches()) && calls.stream()
                            .noneMatch(WritingCalls::isQuery));
        } catch (LinkageError | TypeNotPresentException e) {
            LOG.debug("The undos of branch {} cannot be checked", definition.branch(), e);
            return NONE;
        }
    }

    private static boolean takesUndo(ClassCode.Member callee) {
        return callee.owner().equals(Workflow.class.getName()) && WITH_UNDO.matcher(callee.signature()).matches();
    }

    private static Stream<Property> properties(Call call) {
        return !call.signature().contains("()") || ReachableCode.isLibrary(call.type())
                ? Stream.empty()
                : Stream.of(call.methodName(), call.methodName().replaceFirst("^(get|is)", ""))
                        .map(name -> new Property(call.type(), name.toLowerCase(Locale.ROOT)));
    }

    @Override
    public boolean test(Field field) {
        String name = field.getName().toLowerCase(Locale.ROOT);
        return savesObjects && Fingerprint.isEntity(field.getDeclaringClass()) || properties.stream().anyMatch(
                property -> property.name().equals(name)
                        && field.getDeclaringClass().isAssignableFrom(property.type()));
    }
}
