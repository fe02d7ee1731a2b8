package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.matcher.ElementMatcher;
import org.jspecify.annotations.Nullable;

/** Refuses the messages of a transaction. A broker delivers them before the decision, even from a listener of the local commit. */
final class BrokerMessages {

    private static final String KAFKA = "org.apache.kafka.clients.producer.KafkaProducer";
    /** Below the timeout of a phase 2. */
    private static final long ACKNOWLEDGEMENT_SECONDS = 10;

    private BrokerMessages() {
    }

    /** Seata's producer for RocketMQ sends within an action of its own, which is not checked. */
    static Stream<Hook> hooks() {
        return Stream.of(
                Hook.on(named(KAFKA), named("send").and(takesArguments(2)), BrokerMessages::sendInStep),
                producer(KAFKA, named("send").and(takesArguments(2)),
                        call -> Members.call(call.argument(0), "topic")),
                producer("com.rabbitmq.client.impl.ChannelN", named("basicPublish").and(takesArguments(6)),
                        call -> "".equals(call.arguments()[0]) ? call.arguments()[1] : call.arguments()[0]),
                producer("org.apache.rocketmq.client.impl.producer.DefaultMQProducerImpl",
                        named("sendDefaultImpl").or(named("sendKernelImpl")),
                        call -> Members.call(call.argument(0), "getTopic")),
                producer("org.springframework.jms.core.JmsTemplate", named("doSend").and(takesArguments(2)),
                        call -> nameOf(Members.get(call.argument(0), "getDestination"))));
    }

    private static Hook producer(String className, ElementMatcher<MethodDescription> methods,
            Function<Call, @Nullable Object> topic) {
        return Hook.on(named(className), methods, call -> {
            Origin origin = ThreadOrigins.current().transaction();
            if (origin != null) {
                check(origin, String.valueOf(topic.apply(call)));
            }
            return null;
        });
    }

    /** A step or phase 2 that has succeeded is not repeated, so it must not end with its message in the producer's buffer. */
    private static @Nullable Completion sendInStep(Call send) {
        if (!OutboundStep.current().isPresent() || Infrastructure.isCalling()) {
            return null;
        }
        String topic = String.valueOf(Members.call(send.argument(0), "topic"));
        return Waiver.UNMANAGED_TOPICS.lists(topic) ? null : () -> {
            if (send.failure() == null) {
                awaitAcknowledgement((Future<?>) Objects.requireNonNull(send.result()), topic);
            }
        };
    }

    private static void awaitAcknowledgement(Future<?> delivery, String topic) {
        try {
            delivery.get(ACKNOWLEDGEMENT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException | InterruptedException e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new IllegalStateException(Veto.refuse("the broker has not acknowledged a message to " + topic
                    + ". If it may be lost, list it in " + Waiver.UNMANAGED_TOPICS.property()), e);
        }
    }

    private static @Nullable Object nameOf(Object destination) {
        return Members.call(destination, Members.has(destination, "getQueueName") ? "getQueueName" : "getTopicName");
    }

    private static void check(Origin origin, String topic) {
        if (Waiver.UNMANAGED_TOPICS.lists(topic) || Infrastructure.isCalling()) {
            return;
        }
        String reason = "a message to " + topic
                + " would survive a rollback. Send it after the global commit or from a Confirm."
                + " If it is independent, use Seata's propagation NOT_SUPPORTED, or list it in "
                + Waiver.UNMANAGED_TOPICS.property();
        if (origin.veto(reason)) {
            throw new IllegalStateException(Veto.refuse(reason));
        }
    }
}
