package io.holdfast.client.internal.propagation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The names that Kotlin's compiler gives to the classes in the function {@code Orders.order}. */
class CoroutinesTest {

    @ParameterizedTest
    @CsvSource({"shop.Orders, order, true", "shop.Orders, order$lambda$0, true", "shop.Orders$order$1, invoke, true",
            "shop.Orders$order$$inlined$transaction$1, call, true", "shop.Orders, refund, false",
            "shop.Orders$refund$$inlined$transaction$1, call, false", "shop.Orders$1, call, false"})
    void aCoroutineBelongsToTheFunctionInWhichItIsWritten(String type, String method, boolean isWrittenThere) {
        assertThat(Coroutines.isWrittenIn("shop.Orders$order$1$1", new MethodName(type, method)))
                .isEqualTo(isWrittenThere);
    }
}
