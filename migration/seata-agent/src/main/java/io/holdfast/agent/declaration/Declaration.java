package io.holdfast.agent.declaration;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Seata;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.bytebuddy.description.annotation.AnnotationDescription;
import net.bytebuddy.description.annotation.AnnotationSource;
import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.description.type.TypeDefinition;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.matcher.ElementMatcher;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** The annotations that apply to a method of a class, whether or not the client finds them. Immutable. */
final class Declaration {

    private static final ElementMatcher<MethodDescription> OF_OBJECT = ElementMatchers.<MethodDescription>isToString()
            .or(ElementMatchers.isEquals()).or(ElementMatchers.isHashCode());
    private static final ClassValue<Map<String, Declaration>> KNOWN = new ClassValue<Map<String, Declaration>>() {
        @Override
        protected Map<String, Declaration> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    final @Nullable AnnotationDescription transaction;
    /** That of the transaction. */
    final @Nullable Propagation propagation;
    final boolean needsLock;
    /** Whether only annotations of types apply. */
    final boolean isImplicit;
    final List<String> actionNames;
    private final boolean isStatic;
    private final List<MethodDescription> methods = new ArrayList<>();

    private Declaration(TypeDefinition owner, MethodDescription method) {
        isStatic = method.isStatic();
        List<AnnotationSource> sources = new ArrayList<>();
        if (method.isVirtual()) {
            for (TypeDefinition type : Types.hierarchyOf(owner)) {
                List<MethodDescription> declared = type.getDeclaredMethods().stream()
                        .filter(each -> hasSignatureOf(each, method)).collect(Collectors.toList());
                methods.addAll(declared);
                if (method.isPublic() && !OF_OBJECT.matches(method) && !(type.isInterface() && declared.isEmpty())) {
                    sources.add(type.asErasure());
                }
            }
        } else {
            methods.add(method);
        }
        sources.addAll(0, methods);
        transaction = sources.stream().flatMap(Marker.TRANSACTION::on).findFirst().orElse(null);
        propagation = transaction == null ? null : Propagation.of(transaction);
        needsLock = sources.stream().flatMap(Marker.LOCK::on).findAny().isPresent();
        isImplicit = methods.stream().noneMatch(Marker::isAnyOn);
        actionNames = methods.stream().flatMap(Marker.ACTION::on)
                .map(action -> action.getValue("name").resolve(String.class)).collect(Collectors.toList());
    }

    static boolean exists(MethodDescription method) {
        return !method.isSynthetic() && new Declaration(method.getDeclaringType(), method).applies();
    }

    boolean applies() {
        return transaction != null || needsLock || !actionNames.isEmpty();
    }

    /** The class of the target decides, because it can override the annotations. */
    static Declaration of(Call call) {
        Declaration own = of(call.type(), call.type(), call.name(), call.descriptor());
        return own.isStatic ? own : of(call.target().getClass(), call.type(), call.name(), call.descriptor());
    }

    static Declaration of(Class<?> owner, Method method) {
        return of(owner, method.getDeclaringClass(), method.getName(),
                new MethodDescription.ForLoadedMethod(method).getDescriptor());
    }

    private static Declaration of(Class<?> owner, Class<?> declaring, String name, String descriptor) {
        return KNOWN.get(owner).computeIfAbsent(declaring.getName() + "." + name + descriptor,
                key -> new Declaration(TypeDescription.ForLoadedType.of(owner),
                        TypeDescription.ForLoadedType.of(declaring).getDeclaredMethods()
                                .filter(ElementMatchers.named(name).and(ElementMatchers.hasDescriptor(descriptor)))
                                .getOnly()));
    }

    /** Whether this thread has the context that the transaction, or else the lock, demands. */
    boolean admits(boolean isLauncher) {
        boolean hasXid = Seata.xid() != null;
        return propagation == null
                ? hasXid || Seata.requiresGlobalLock()
                : propagation.admits(hasXid, isLauncher);
    }

    /** The implementation and the methods that it overrides. */
    Stream<Method> methods() {
        return methods.stream()
                .map(method -> ((MethodDescription.ForLoadedMethod) method.asDefined()).getLoadedMethod());
    }

    private static boolean hasSignatureOf(MethodDescription candidate, MethodDescription method) {
        return candidate.getName().equals(method.getName()) && candidate.isVirtual() && !candidate.isBridge()
                && Stream.of(candidate, candidate.asDefined()).anyMatch(shape -> shape.getParameters().asTypeList()
                        .asErasures().equals(method.getParameters().asTypeList().asErasures()));
    }
}
