package io.holdfast.spring.internal.check;

import io.holdfast.client.internal.ConfirmBatchSizes;
import io.holdfast.client.internal.participant.OutsideReads;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.RemoteClients;
import io.holdfast.spring.internal.analysis.Supertypes;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import java.lang.reflect.Method;
import javax.sql.DataSource;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;

/** Refuses batches for a Confirm that may read outside its transaction, where it would miss the earlier Confirms of its batch. */
public final class BatchedConfirmCheck {

    private BatchedConfirmCheck() {
    }

    public static void verify(ParticipantDefinition definition, Object participant, Method confirm) {
        for (Call call : new ReachableCode(definition.beans(), participant).from(confirm)) {
            if (mayOpenConnection(call) || isAsync(call) || publishesEvent(call) || RemoteClients.clientOf(call) != null
                    || Supertypes.of(call.type())
                            .anyMatch(type -> OutsideReads.includes(type.getName(), call.methodName()))) {
                throw definition.refusal(ClassUtils.getUserClass(participant), confirm,
                        "cannot run in a batch: " + call.path() + " calls " + ClassUtils.getShortName(call.type()) + "."
                                + call.methodName() + ", which may read outside its transaction and miss the earlier"
                                + " Confirms of the batch.",
                        "Remove that call, or remove " + ConfirmBatchSizes.key(definition.branch()) + ".");
            }
        }
    }

    private static boolean mayOpenConnection(Call call) {
        return OwnConnectionCheck.opensConnection(call)
                || call.receiver() == null && DataSource.class.isAssignableFrom(call.type())
                || call.methodName().matches("createEntityManager|open(Stateless)?Session");
    }

    /** The class files do not show which listeners run. */
    private static boolean publishesEvent(Call call) {
        return ApplicationEventPublisher.class.isAssignableFrom(call.type())
                && call.methodName().equals("publishEvent");
    }

    private static boolean isAsync(Call call) {
        return AnnotatedElementUtils.hasAnnotation(call.type(), Async.class)
                || call.method().filter(method -> AnnotatedElementUtils.hasAnnotation(method, Async.class)).isPresent();
    }
}
