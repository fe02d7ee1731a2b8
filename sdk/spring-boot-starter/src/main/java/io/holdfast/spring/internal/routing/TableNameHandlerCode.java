package io.holdfast.spring.internal.routing;

import io.holdfast.spring.internal.analysis.ClassCode;
import io.holdfast.spring.internal.analysis.ReachableCode;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.util.ReflectionUtils;

/** What the table name handler of MyBatis-Plus does with thread-locals, according to its class file and those of its helpers. */
final class TableNameHandlerCode {

    /** The signature of a handler, or of its lambda. */
    private static final String HANDLER = "(dynamicTableName|.*lambda.*)\\(.*(Ljava/lang/String;){2}\\)Ljava/lang/String;";
    private static final int MAX_HELPERS = 2;

    private final ClassCode code;
    private final List<ClassCode.Body> bodies = new ArrayList<>();

    TableNameHandlerCode(Object handler) {
        boolean isLambda = handler.getClass().isHidden();
        Class<?> type = isLambda ? handler.getClass().getNestHost() : handler.getClass();
        code = new ClassCode(type.getClassLoader());
        Stream.of(isLambda ? type.getNestMembers() : new Class<?>[]{type})
                .filter(host -> handler.getClass().getName().startsWith(host.getName() + (isLambda ? "$$" : "")))
                .forEach(host -> add(host,
                        code.methods(host).keySet().stream().filter(method -> method.matches(HANDLER)).toList(),
                        MAX_HELPERS));
    }

    private void add(Class<?> type, List<String> methods, int depth) {
        for (ClassCode.Body body : code.closure(type, methods)) {
            bodies.add(body);
            for (ClassCode.Member call : body.calls()) {
                Class<?> owner = depth == 0 || ReachableCode.isLibrary(call.owner()) ? null : code.load(call.owner());
                if (owner != null) {
                    add(owner, List.of(call.signature()), depth - 1);
                }
            }
        }
    }

    boolean clearsThreadLocal() {
        return bodies.stream().flatMap(body -> body.calls().stream()).anyMatch(call -> {
            Class<?> owner = call.name().equals("remove") ? code.load(call.owner()) : null;
            return owner != null && ThreadLocal.class.isAssignableFrom(owner);
        });
    }

    /** Those in static fields. */
    List<ThreadLocal<?>> threadLocals() {
        List<ThreadLocal<?>> found = new ArrayList<>();
        bodies.stream().flatMap(body -> body.fields().stream()).filter(ClassCode.Member::isStatic).distinct()
                .forEach(member -> {
                    Class<?> owner = code.load(member.owner());
                    Field field = owner == null ? null : ReflectionUtils.findField(owner, member.signature());
                    if (field != null && ThreadLocal.class.isAssignableFrom(field.getType()) && field.trySetAccessible()
                            && ReflectionUtils.getField(field, null) instanceof ThreadLocal<?> variable) {
                        found.add(variable);
                    }
                });
        return found;
    }
}
