package io.holdfast.spring.internal.disabled;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.UnavailableException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Messages;
import io.holdfast.client.Outcome;
import io.holdfast.client.OutcomeListener;
import io.holdfast.client.Saga;
import io.holdfast.client.Tcc;
import io.holdfast.fence.Fence;
import java.lang.reflect.Proxy;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Can be injected and hands out proxies, so that the application starts. Refuses every use. Thread-safe. */
public final class DisabledClient implements Holdfast {

    private static final Logger LOG = LoggerFactory.getLogger(DisabledClient.class);
    private static final String REASON = " because holdfast.enabled=false. Remove that property; to run without a"
            + " server, use holdfast.server=embedded or @HoldfastTest";

    public static IllegalStateException refusal(String subject) {
        return new IllegalStateException(subject + " cannot run" + REASON);
    }

    /** Another instance of the service may be enabled, so the caller can retry. Logged because error responses hide the message. */
    public static UnavailableException refuseRequest() {
        String message = "A request that belongs to a global transaction is refused" + REASON;
        LOG.warn(message);
        return new UnavailableException(ErrorCode.UNSUPPORTED, message, null);
    }

    /** Implements an interface with methods that throw. */
    @SuppressWarnings("ReferenceEquality") // a proxy equals itself only
    public static <T> T refusing(Class<T> type) {
        return type
                .cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (self, method, arguments) -> {
                    if (method.getDeclaringClass() != Object.class) {
                        throw refusal(type.getSimpleName() + "." + method.getName());
                    }
                    return switch (method.getName()) {
                        case "equals" -> self == arguments[0];
                        case "hashCode" -> System.identityHashCode(self);
                        default -> "disabled " + type.getSimpleName();
                    };
                }));
    }

    @Override
    public Tcc tcc() {
        throw refusal("Holdfast.tcc");
    }

    @Override
    public Saga saga() {
        throw refusal("Holdfast.saga");
    }

    @Override
    public Tcc resume(String gid) {
        throw refusal("Holdfast.resume");
    }

    @Override
    public Outcome<Void> status(String gid) {
        throw refusal("Holdfast.status");
    }

    @Override
    public <T> Outcome<T> result(String gid, Class<T> type) {
        throw refusal("Holdfast.result");
    }

    @Override
    public <T> Outcome<T> result(String gid, Class<T> type, Duration wait) {
        throw refusal("Holdfast.result");
    }

    @Override
    public void signal(String gid, String name, @Nullable Object value, String id) {
        throw refusal("Holdfast.signal");
    }

    @Override
    public void signal(String gid, String name, @Nullable Object value) {
        throw refusal("Holdfast.signal");
    }

    @Override
    public void listen(String name, OutcomeListener listener, Fence fence) {
        // Nothing calls it.
    }

    @Override
    public Outcome<Void> cancel(String gid) {
        throw refusal("Holdfast.cancel");
    }

    @Override
    public <B> B branch(Class<B> contract) {
        return refusing(contract);
    }

    @Override
    public <B> B register(Class<B> contract, B participant, Fence fence) {
        return refusing(contract);
    }

    @Override
    public Messages messages(Fence fence) {
        return refusing(Messages.class);
    }

    @Override
    public void close() {
        // Nothing is open.
    }
}
