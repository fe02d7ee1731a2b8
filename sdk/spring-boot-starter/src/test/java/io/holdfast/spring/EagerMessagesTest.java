package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Messages;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;

class EagerMessagesTest {

    private static final String BEAN = "holdfastMessages";

    record LazySender(ObjectProvider<Messages> messages) {}

    @Test
    void theBeanOfALazySenderExistsBeforeItsFirstTransaction() {
        Banks.with(LazySender.class)
                .run(context -> assertThat(context.getBeanFactory().containsSingleton(BEAN)).isTrue());
    }

    @Test
    void anApplicationWithoutASenderDoesNotCreateIt() {
        Banks.with(Banks.Till.class)
                .run(context -> assertThat(context.getBeanFactory().containsSingleton(BEAN)).isFalse());
    }

    @Test
    void anOptionalSenderStartsAlthoughMessagesAreUnavailable() {
        Banks.with(LazySender.class).withPropertyValues("holdfast.branches.messages.fence=none")
                .run(context -> assertThat(context.getBeanFactory().containsSingleton(BEAN)).isFalse());
    }
}
