package io.holdfast.client.internal.participant;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.ErrorCode;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.RefusedException;
import io.holdfast.client.internal.workflow.RecordedReads;
import io.holdfast.client.internal.workflow.StepSagas;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;

class BranchSagasTest {

    @Test
    void anUndoCannotAssumeThatAnExpiredSagaOrMessageWasConfirmed() {
        Link link = (Link) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{Link.class},
                (proxy, method, arguments) -> {
                    throw new RefusedException(ErrorCode.NOT_FOUND, "no such transaction", null);
                });
        BranchSagas sagas = new BranchSagas();
        sagas.undoing(new StepSagas(List.of(), List.of("mail"), List.of(), RecordedReads.NONE));
        assertThatThrownBy(() -> sagas.requireSomethingToUndo(link)).hasMessageContaining("past the retention");
        sagas.undoing(new StepSagas(List.of("debit"), List.of(), List.of(), RecordedReads.NONE));

        assertThatThrownBy(() -> sagas.requireSomethingToUndo(link)).hasMessageContaining("past the retention");
    }
}
