package io.holdfast.spring.internal.analysis;

import io.holdfast.spring.internal.analysis.ClassCode.Body;
import io.holdfast.spring.internal.analysis.ClassCode.Member;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.asm.Type;

/**
 * Finds the calls that a bean makes on {@code this}, past its proxy. A method that obtains another reference of the called type is assumed to
 * call that one. For one thread.
 */
public final class SelfCalls {

    private final ClassCode code;
    private final Class<?> type;

    public SelfCalls(ClassCode code, Class<?> type) {
        this.code = code;
        this.type = type;
    }

    /** The calls on {@code this} in all code that these methods run with it. */
    public List<Member> from(Collection<String> signatures) {
        return in(bodies(signatures));
    }

    public List<Member> in(List<Body> bodies) {
        return bodies.stream().flatMap(body -> among(body.calls(), body).stream()).toList();
    }

    public List<Member> among(Set<Member> calls, Body body) {
        return calls.stream().filter(call -> isOnThis(call, body)).toList();
    }

    /** Includes default methods, and the static helpers and extension functions that get {@code this}. */
    public List<Body> bodies(Collection<String> signatures) {
        List<Body> bodies = new ArrayList<>();
        Set<Member> seen = new HashSet<>();
        Deque<Body> open = new ArrayDeque<>(code.closure(type, signatures));
        while (!open.isEmpty()) {
            Body body = open.remove();
            bodies.add(body);
            for (Member call : body.calls()) {
                List<String> passed = typesOfThis(call, body);
                Class<?> helper = passed.isEmpty() ? null : code.load(call.owner());
                if (helper != null && seen.add(call)) {
                    code.closure(helper, List.of(call.signature())).forEach(part -> open.add(without(part, passed)));
                } else if (!code.isOwn(call, type) && isOnThis(call, body) && seen.add(call)) {
                    open.addAll(code.closure(type, List.of(call.signature())));
                }
            }
        }
        return bodies;
    }

    private static Body without(Body body, List<String> types) {
        Set<String> obtained = new HashSet<>(body.obtained());
        types.forEach(obtained::remove);
        return body.with(obtained);
    }

    private boolean isOnThis(Member call, Body body) {
        return code.isOwn(call, type) ? !body.obtained().contains(call.owner()) : isOnlyThis(call.owner(), body);
    }

    /** The types of the parameters in which a static method of another class gets {@code this}. */
    private List<String> typesOfThis(Member call, Body body) {
        if (!call.isStatic() || code.isOwn(call, type) || ReachableCode.isLibrary(call.owner())) {
            return List.of();
        }
        return Stream.of(Type.getArgumentTypes(call.signature().substring(call.name().length())))
                .map(Type::getClassName).filter(parameter -> isOnlyThis(parameter, body)).toList();
    }

    /** Whether {@code this} is the only value of a type of the application that a method has. */
    private boolean isOnlyThis(String name, Body body) {
        Class<?> wanted = ReachableCode.isLibrary(name) ? null : code.load(name);
        return wanted != null && wanted.isAssignableFrom(type)
                && Stream.concat(body.obtained().stream(), body.created().stream()).map(code::load)
                        .noneMatch(other -> other != null && wanted.isAssignableFrom(other));
    }
}
