package io.holdfast.spring;

import io.holdfast.client.CurrentScope;
import io.holdfast.client.Workflow;
import io.holdfast.fence.RecordedSteps;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The fields that a workflow uses between its steps, according to its class files. Check P17 keeps its steps from changing them. Immutable. */
record DecidingReads(Set<Field> fields) {

    static final String CODE = "P17";
    static final DecidingReads NONE = new DecidingReads(Set.of());

    private static final Logger LOG = LoggerFactory.getLogger(DecidingReads.class);

    static DecidingReads of(ParticipantDefinition definition, Object participant) {
        if (definition.style() != FenceStyle.STEPS || !DeclarationChecks.isOn(definition.beans(), CODE)) {
            return NONE;
        }
        ReachableCode code = new ReachableCode(definition.beans(), participant,
                callee -> callee.owner().equals(Workflow.class.getName()));
        try {
            return new DecidingReads(definition.operations().stream().filter(ParticipantDefinition::isAction)
                    .flatMap(action -> code.regionOf(action).fields()).flatMap(member -> code.field(member).stream())
                    .collect(Collectors.toUnmodifiableSet()));
        } catch (LinkageError | TypeNotPresentException e) {
            LOG.debug("The reads of branch {} cannot be checked", definition.branch(), e);
            return NONE;
        }
    }

    /** Those of an object, for the workflow of this thread. */
    static List<Field> of(Object object) {
        return CurrentScope.fieldsUsedBetweenSteps().stream()
                .filter(field -> field.getDeclaringClass().isInstance(object)).toList();
    }

    /** @param change describes what differs in the transaction of a step from what the workflow has read */
    static void requireUnchanged(RecordedSteps steps, Supplier<Optional<String>> change) {
        steps.checkAfterSteps(step -> change.get().ifPresent(value -> {
            throw new IllegalStateException("[holdfast " + CODE + "] " + value + " has changed by the end of step \""
                    + step + "\", and the workflow uses it between its steps. A replay would read the new value, and"
                    + " could take another path. Read it in a step that returns it. If nothing depends on it, set "
                    + DeclarationChecks.SETTING + "=" + CODE);
        }));
    }
}
