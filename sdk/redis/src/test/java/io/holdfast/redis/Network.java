package io.holdfast.redis;

import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.client.internal.link.Timeline;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Brings calls to participants in whatever order a test wants. There is no coordinator behind it. */
final class Network implements InvocationHandler {
    private final Map<String, Participant> participants = new ConcurrentHashMap<>();
    private volatile Duration age = Duration.ZERO;

    /** Of every transaction. */
    void age(Duration value) {
        age = value;
    }

    Link link() {
        return (Link) Proxy.newProxyInstance(Network.class.getClassLoader(), new Class<?>[]{Link.class}, this);
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("offer")) {
            Participant participant = (Participant) arguments[0];
            participants.put(participant.branch(), participant);
        } else if (method.getName().equals("timeline")) {
            return new Timeline(System.currentTimeMillis() - age.toMillis(), 0);
        } else if (method.isDefault()) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
        } else if (method.getReturnType() != void.class) {
            throw new UnsupportedOperationException(method.getName());
        }
        return null;
    }

    Answer deliver(String branch, BranchRequest request) {
        return Objects.requireNonNull(participants.get(branch)).call(request);
    }
}
