package io.holdfast.spring.internal.workflow;

import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.UsedField;
import io.holdfast.spring.internal.settings.FenceStyle;
import io.holdfast.spring.internal.settings.HoldfastSettings;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ReflectionUtils;

/** The thread-locals of the application that the action of a workflow reaches. Thread-safe. */
public record WorkflowThreadLocals(List<UsedField> fields) {

    public static final WorkflowThreadLocals NONE = new WorkflowThreadLocals(List.of());

    private static final Logger LOG = LoggerFactory.getLogger(WorkflowThreadLocals.class);

    public static WorkflowThreadLocals of(ParticipantDefinition definition, Object participant) {
        if (definition.style() != FenceStyle.STEPS
                || !definition.beans().getBean(HoldfastSettings.class).verifiesThreadLocals(definition.branch())) {
            return NONE;
        }
        ReachableCode code = new ReachableCode(definition.beans(), participant);
        try {
            return new WorkflowThreadLocals(definition.operations().stream().filter(ParticipantDefinition::isAction)
                    .flatMap(action -> code.fieldsOf(action, ThreadLocal.class).stream())
                    .filter(used -> used.field().trySetAccessible()).toList());
        } catch (LinkageError | TypeNotPresentException e) {
            LOG.debug("The thread-locals of branch {} cannot be checked", definition.branch(), e);
            return NONE;
        }
    }

    /** Reading a static field initializes its class, so that waits for the first step. */
    public List<ThreadLocal<?>> read() {
        return fields.stream().map(used -> ReflectionUtils.getField(used.field(), used.owner()))
                .filter(ThreadLocal.class::isInstance).distinct()
                .<ThreadLocal<?>>map(variable -> (ThreadLocal<?>) variable).toList();
    }
}
