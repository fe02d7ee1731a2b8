package io.holdfast.tests.generated;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Compensate;
import io.holdfast.api.Confirm;
import io.holdfast.api.Operation;
import io.holdfast.api.Try;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The branches of the services. The name of a branch is in its annotation, so each has an interface of its own. */
final class Contracts {

    /** Short, because some methods hang until it has passed. */
    private static final String TIMEOUT = "2s";
    private static final Map<String, Class<?>> BY_NAME = Stream.of(Contracts.class.getDeclaredClasses())
            .filter(type -> type.isAnnotationPresent(Branch.class))
            .collect(Collectors.toMap(Contracts::name, type -> type));
    private static final Map<String, Operation> OPERATIONS = Map.of("reserve", Operation.TRY, "confirm",
            Operation.CONFIRM, "cancel", Operation.CANCEL, "pay", Operation.ACTION, "refund", Operation.COMPENSATE);

    private Contracts() {
    }

    static String name(Service service, Kind kind) {
        return (ProgramText.words(service) + " " + ProgramText.words(kind)).replace(' ', '-');
    }

    static String name(Class<?> contract) {
        return contract.getAnnotation(Branch.class).value();
    }

    static boolean isBranch(String name) {
        return BY_NAME.containsKey(name);
    }

    static Class<?> of(Service service, Kind kind) {
        return Objects.requireNonNull(BY_NAME.get(name(service, kind)));
    }

    /** The method that a caller calls. */
    static Consumer<Order> forward(Object branch) {
        return switch (branch) {
            case Reservation reservation -> reservation::reserve;
            case XaPosting posting -> posting::reserve;
            default -> ((Payment) branch)::pay;
        };
    }

    static <B> B participant(Class<B> contract, Business business) {
        InvocationHandler handler = (self, method, arguments) -> switch (method.getName()) {
            case "equals" -> System.identityHashCode(self) == System.identityHashCode(arguments[0]);
            case "hashCode" -> System.identityHashCode(self);
            case "toString" -> name(contract);
            default -> {
                business.handle(Objects.requireNonNull(OPERATIONS.get(method.getName())), (Order) arguments[0]);
                yield null;
            }
        };
        return contract.cast(Proxy.newProxyInstance(contract.getClassLoader(), new Class<?>[]{contract}, handler));
    }

    interface Reservation {
        @Try
        void reserve(Order order);

        @Confirm
        void confirm(Order order);

        @Cancel
        void cancel(Order order);
    }

    interface XaPosting {
        @Try(xa = true)
        void reserve(Order order);
    }

    interface Payment {
        @Action
        void pay(Order order);

        @Compensate
        void refund(Order order);
    }

    @Branch(value = "plain-tcc-local", timeout = TIMEOUT)
    interface PlainTccLocal extends Reservation {}

    @Branch(value = "plain-tcc-dtm", timeout = TIMEOUT)
    interface PlainTccDtm extends Reservation {}

    @Branch(value = "plain-tcc-intent", timeout = TIMEOUT)
    interface PlainTccIntent extends Reservation {}

    @Branch(value = "plain-xa", timeout = TIMEOUT)
    interface PlainXa extends XaPosting {}

    @Branch(value = "plain-saga-local", timeout = TIMEOUT)
    interface PlainSagaLocal extends Payment {}

    @Branch(value = "plain-saga-dtm", timeout = TIMEOUT)
    interface PlainSagaDtm extends Payment {}

    @Branch(value = "plain-saga-intent", timeout = TIMEOUT)
    interface PlainSagaIntent extends Payment {}

    @Branch(value = "plain-workflow", timeout = TIMEOUT)
    interface PlainWorkflow extends Payment {}

    @Branch(value = "spring-tcc-local", timeout = TIMEOUT)
    interface SpringTccLocal extends Reservation {}

    @Branch(value = "spring-tcc-dtm", timeout = TIMEOUT)
    interface SpringTccDtm extends Reservation {}

    @Branch(value = "spring-tcc-intent", timeout = TIMEOUT)
    interface SpringTccIntent extends Reservation {}

    @Branch(value = "spring-xa", timeout = TIMEOUT)
    interface SpringXa extends XaPosting {}

    @Branch(value = "spring-saga-local", timeout = TIMEOUT)
    interface SpringSagaLocal extends Payment {}

    @Branch(value = "spring-saga-dtm", timeout = TIMEOUT)
    interface SpringSagaDtm extends Payment {}

    @Branch(value = "spring-saga-intent", timeout = TIMEOUT)
    interface SpringSagaIntent extends Payment {}

    @Branch(value = "spring-workflow", timeout = TIMEOUT)
    interface SpringWorkflow extends Payment {}

    @Branch(value = "tenants-tcc-local", timeout = TIMEOUT)
    interface TenantsTccLocal extends Reservation {}

    @Branch(value = "tenants-tcc-dtm", timeout = TIMEOUT)
    interface TenantsTccDtm extends Reservation {}

    @Branch(value = "tenants-tcc-intent", timeout = TIMEOUT)
    interface TenantsTccIntent extends Reservation {}

    @Branch(value = "tenants-xa", timeout = TIMEOUT)
    interface TenantsXa extends XaPosting {}

    @Branch(value = "tenants-saga-local", timeout = TIMEOUT)
    interface TenantsSagaLocal extends Payment {}

    @Branch(value = "tenants-saga-dtm", timeout = TIMEOUT)
    interface TenantsSagaDtm extends Payment {}

    @Branch(value = "tenants-saga-intent", timeout = TIMEOUT)
    interface TenantsSagaIntent extends Payment {}

    @Branch(value = "tenants-workflow", timeout = TIMEOUT)
    interface TenantsWorkflow extends Payment {}

    @Branch(value = "twins-tcc-local", timeout = TIMEOUT)
    interface TwinsTccLocal extends Reservation {}

    @Branch(value = "twins-tcc-dtm", timeout = TIMEOUT)
    interface TwinsTccDtm extends Reservation {}

    @Branch(value = "twins-tcc-intent", timeout = TIMEOUT)
    interface TwinsTccIntent extends Reservation {}

    @Branch(value = "twins-xa", timeout = TIMEOUT)
    interface TwinsXa extends XaPosting {}

    @Branch(value = "twins-saga-local", timeout = TIMEOUT)
    interface TwinsSagaLocal extends Payment {}

    @Branch(value = "twins-saga-dtm", timeout = TIMEOUT)
    interface TwinsSagaDtm extends Payment {}

    @Branch(value = "twins-saga-intent", timeout = TIMEOUT)
    interface TwinsSagaIntent extends Payment {}

    @Branch(value = "twins-workflow", timeout = TIMEOUT)
    interface TwinsWorkflow extends Payment {}
}
