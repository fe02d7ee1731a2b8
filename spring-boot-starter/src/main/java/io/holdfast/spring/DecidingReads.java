package io.holdfast.spring;

import io.holdfast.client.Workflow;
import java.lang.reflect.Field;
import java.util.Set;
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

}
