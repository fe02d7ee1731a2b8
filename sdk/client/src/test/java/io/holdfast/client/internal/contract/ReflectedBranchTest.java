package io.holdfast.client.internal.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Compensate;
import io.holdfast.api.Confirm;
import io.holdfast.api.Operation;
import io.holdfast.api.Try;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ReflectedBranchTest {

    @Branch(value = "stock", timeout = "120min")
    interface LenientTcc {
        @Try
        CompletableFuture<String> reserve(String item) throws IOException;
        @Confirm
        void sell();
        @Cancel
        void release();
        @Try
        default void reserveTea() {
        }
    }

    @Branch("mail")
    interface LenientSaga {
        @Action
        void send(String item);
        @Compensate
        int recall(Object item);
    }

    @Branch("stock")
    interface Empty {}

    @Branch("stock")
    interface TwoActions {
        @Action
        void send(String item);
        @Compensate
        void recall(String item);
        @Action
        void resend();
    }

    @Branch("stock")
    interface NoConfirm {
        @Try
        void reserve(String item);
        @Cancel
        void release(String item);
    }

    @Branch("stock")
    interface NoCancel {
        @Try
        void reserve(String item);
        @Confirm
        void sell(String item);
    }

    @Branch("stock")
    interface NoCompensate {
        @Action
        void send(String item);
    }

    @Branch("stock")
    interface BothModes {
        @Try
        void reserve(String item);
        @Action
        void send(String item);
    }

    @Branch("stock")
    interface WrongParameter {
        @Try
        void reserve(String item);
        @Confirm
        void sell(long item);
        @Cancel
        void release(String item);
    }

    @Branch("stock")
    interface TwoParameters {
        @Action
        void send(String item);
        @Compensate
        void recall(String item, int count);
    }

    @Branch("stock")
    interface Unannotated {
        @Action
        void send(String item);
        @Compensate
        void recall(String item);
        void count();
    }

    @Branch("stock")
    interface Implemented {
        @Action
        void send(String item);
        @Compensate
        default void recall() {
        }
    }

    @Branch("stock")
    interface ConfirmWithResult {
        @Try
        void reserve(String item);
        @Confirm
        int sell(String item);
        @Cancel
        void release(String item);
    }

    @Branch("stock")
    interface BooleanTry {
        @Try(xa = true)
        boolean reserve();
    }

    @Branch("stock")
    interface XaWithCancel {
        @Try(xa = true)
        void reserve();
        @Cancel
        void release(String item);
    }

    static Stream<Arguments> invalid() {
        return Stream.of(Arguments.of("C02", Empty.class),
                Arguments.of("C03", TwoActions.class),
                Arguments.of("C04", NoConfirm.class),
                Arguments.of("C05", NoCancel.class),
                Arguments.of("C06", NoCompensate.class),
                Arguments.of("C07", BothModes.class),
                Arguments.of("C08", WrongParameter.class),
                Arguments.of("C08", TwoParameters.class),
                Arguments.of("C13", Unannotated.class),
                Arguments.of("C14", Implemented.class),
                Arguments.of("C19", ConfirmWithResult.class),
                Arguments.of("C21", BooleanTry.class),
                Arguments.of("C22", XaWithCancel.class));
    }

    @ParameterizedTest
    @MethodSource("invalid")
    void invalidInterfaceIsRejectedWithItsCode(String code, Class<?> type) {
        assertThatThrownBy(() -> Contract.of(type)).isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("[holdfast " + code + "] ").hasMessageEndingWith("(" + type.getName() + ")");
    }

    @Test
    void rulesThatOnlyTheCompilerEnforcesAreTolerated() {
        assertThat(Contract.of(LenientTcc.class).forward().getName()).isEqualTo("reserve");
        assertThat(Contract.of(LenientTcc.class).timeout()).hasHours(2);
        assertThat(Contract.of(LenientSaga.class).operations()).containsOnlyKeys(Operation.ACTION,
                Operation.COMPENSATE);
    }
}
