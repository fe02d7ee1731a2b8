package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Vetoes a global transaction after a failure that Spring only logs, such as that of a transaction listener. */
final class SpringCallbacks {

    private static final String SYNCHRONIZATION = "org.springframework.transaction.support.TransactionSynchronization";

    private SpringCallbacks() {
    }

    static List<Hook> hooks() {
        return Collections.singletonList(Hook.on(named(SYNCHRONIZATION + "Utils"), named("invokeAfterCompletion"),
                SpringCallbacks::afterCompletion));
    }

    private static @Nullable Completion afterCompletion(Call call) throws ClassNotFoundException {
        String xid = Seata.xid();
        List<?> callbacks = (List<?>) call.arguments()[0];
        if (xid != null && callbacks != null) {
            Class<?> type = Class.forName(SYNCHRONIZATION, false, call.type().getClassLoader());
            call.arguments()[0] = callbacks.stream().map(callback -> observed(type, callback, xid))
                    .collect(Collectors.toList());
        }
        return null;
    }

    private static Object observed(Class<?> type, Object callback, String xid) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (proxy, method, arguments) -> {
            try {
                return method.invoke(callback, arguments);
            } catch (InvocationTargetException e) {
                Veto.cast(xid, "the transaction listener " + callback.getClass().getName() + " has thrown "
                        + e.getTargetException().getClass().getName()
                        + ", which Spring only logs. Catch the exception in the listener if its work is optional");
                throw e.getTargetException();
            }
        });
    }
}
