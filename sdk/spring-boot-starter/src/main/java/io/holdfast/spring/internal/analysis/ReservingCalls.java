package io.holdfast.spring.internal.analysis;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ObjectUtils;

/** Recognizes the calls that would reserve something if they carried the transaction: transactional methods, and requests with an effect. */
public final class ReservingCalls {

    private static final Pattern EFFECT = Pattern.compile("(?i)(post|put|patch|delete).*");
    /** These take the HTTP method as an argument, or as part of a request object. */
    private static final Pattern ANY_METHOD = Pattern.compile("exchange|execute|method|send|sendAsync|newCall");
    private static final Pattern NAMES_METHOD = Pattern.compile(".*(HttpMethod|RequestEntity|Request\\$Builder)");
    private static final Pattern RPC_WITHOUT_EFFECT = Pattern
            .compile("(with|new|get|list|find|query|search|read|check|count|watch).*");

    private ReservingCalls() {
    }

    /** @param caller the code around the task, which may pass it the HTTP method */
    public static Optional<Call> firstIn(CodeRegion task, CodeRegion caller) {
        List<String> own = httpMethods(task);
        boolean namesEffect = (own.isEmpty() ? httpMethods(caller) : own).stream().anyMatch(EFFECT.asMatchPredicate());
        return task.calls().stream().filter(call -> isTransactional(call)
                || RemoteClients.isDubboReference(call.type())
                        && !RPC_WITHOUT_EFFECT.matcher(call.methodName()).matches()
                || RemoteClients.clientOf(call) != null
                        && (hasEffect(call) || namesEffect && ANY_METHOD.matcher(call.methodName()).matches()))
                .findFirst();
    }

    public static boolean isTransactional(Call call) {
        return WritingCalls.annotations(call).contains(GlobalTransaction.class);
    }

    private static List<String> httpMethods(CodeRegion region) {
        return Stream.concat(region.fields(), region.bodies().stream().flatMap(body -> body.calls().stream()))
                .filter(member -> NAMES_METHOD.matcher(member.owner()).matches()).map(ClassCode.Member::signature)
                .filter(name -> EFFECT.matcher(name).matches() || name.matches("GET|HEAD|(get|head)\\(.*")).toList();
    }

    private static boolean hasEffect(Call call) {
        if (Supertypes.of(call.type())
                .anyMatch(type -> type.getName().equals("io.grpc.stub.AbstractStub"))) {
            return !RPC_WITHOUT_EFFECT.matcher(call.methodName()).matches();
        }
        return Stream.concat(Stream.of(call.methodName()), declaredMethods(call)).anyMatch(EFFECT.asMatchPredicate());
    }

    /** Of a declarative client: the names of its annotations, and their HTTP methods. */
    private static Stream<String> declaredMethods(Call call) {
        return call.type().getName().startsWith("java.")
                ? Stream.empty()
                : call.method().stream()
                        .flatMap(method -> MergedAnnotations
                                .from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY).stream())
                        .flatMap(annotation -> Stream.concat(Stream.of(annotation.getType().getSimpleName()),
                                httpMethods(annotation)));
    }

    private static Stream<String> httpMethods(MergedAnnotation<?> annotation) {
        String attribute = annotation.getType().getName().equals("feign.RequestLine") ? "value" : "method";
        return annotation.getValue(attribute).stream()
                .flatMap(value -> ObjectUtils.isArray(value)
                        ? Stream.of(ObjectUtils.toObjectArray(value))
                        : Stream.of(value))
                .map(String::valueOf);
    }
}
