package io.holdfast.spring.internal.workflow;

import io.holdfast.client.Workflow;
import io.holdfast.client.internal.caller.Fingerprint;
import io.holdfast.spring.internal.analysis.ClassCode;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.settings.FenceStyle;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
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
import org.springframework.asm.Type;

/**
 * The fields that the undos of a workflow read through accessors, according to its class files. Immutable.
 *
 * @param savesObjects whether an undo writes, or filters by, a whole entity that it has not loaded itself
 * @param parameters   the classes of the objects that such an undo passes to a statement of a mapper, which may read any of their fields
 * @param isUnknown    whether the class files do not show the steps, so that every field counts
 */
public record UndoReads(Set<Property> properties, boolean savesObjects, Set<String> parameters,
        boolean isUnknown) implements Predicate<Field> {

    public static final UndoReads NONE = new UndoReads(Set.of(), false, Set.of(), false);

    private static final Logger LOG = LoggerFactory.getLogger(UndoReads.class);
    private static final Pattern WITH_UNDO = Pattern.compile("step\\(.*(Runnable;Ljava/lang/Runnable|Consumer);\\).*");
    /** They take an entity, several of them, or their receiver. */
    private static final Pattern SAVES = Pattern.compile("((save|insert|update)\\w*|merge|query|lambda(Query|Update))"
            + "\\(Ljava/(lang/Object|lang/Iterable|util/Collection|util/List);I?\\).*"
            + "|(updateById|insert|insertOrUpdate)\\(\\)Z");

    /** @param name in lower case */
    record Property(Class<?> type, String name) {}

    public static UndoReads of(ParticipantDefinition definition, Object participant) {
        if (definition.style() != FenceStyle.STEPS) {
            return NONE;
        }
        ReachableCode code = new ReachableCode(definition.beans(), participant);
        try {
            List<List<Call>> undos = definition.operations().stream().filter(ParticipantDefinition::isAction)
                    .flatMap(action -> code.fromLastLambdas(action, UndoReads::takesUndo).stream()).toList();
            List<Call> withoutLoading = undos.stream().filter(undo -> undo.stream().noneMatch(WritingCalls::isQuery))
                    .flatMap(List::stream).toList();
            return new UndoReads(
                    undos.stream().flatMap(List::stream).flatMap(UndoReads::properties)
                            .collect(Collectors.toUnmodifiableSet()),
                    withoutLoading.stream().anyMatch(call -> SAVES.matcher(call.signature()).matches()),
                    withoutLoading.stream().filter(WritingCalls::includes).flatMap(UndoReads::parameters)
                            .collect(Collectors.toUnmodifiableSet()),
                    definition.operations().stream().filter(ParticipantDefinition::isAction)
                            .anyMatch(code::hidesSteps));
        } catch (LinkageError | TypeNotPresentException e) {
            LOG.debug("The undos of branch {} cannot be checked", definition.branch(), e);
            return NONE;
        }
    }

    private static boolean takesUndo(ClassCode.Member callee) {
        return callee.owner().equals(Workflow.class.getName()) && WITH_UNDO.matcher(callee.signature()).matches();
    }

    private static Stream<String> parameters(Call call) {
        return Stream.of(Type.getArgumentTypes(call.signature().substring(call.methodName().length())))
                .map(Type::getClassName);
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
        return isUnknown || parameters.contains(field.getDeclaringClass().getName())
                || savesObjects && Fingerprint.isEntity(field.getDeclaringClass()) || properties.stream().anyMatch(
                        property -> property.name().equals(name)
                                && field.getDeclaringClass().isAssignableFrom(property.type()));
    }
}
