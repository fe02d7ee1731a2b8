package io.holdfast.client.internal.workflow;

import io.holdfast.client.internal.Proxies;
import io.holdfast.client.internal.caller.Fingerprint;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The content of the objects that the lambda of a step has captured. A step must not change what belongs to one run of its workflow: a later
 * run skips the step, and would continue with the initial content. State that the participant holds is shared by all runs, and may change.
 */
public final class CapturedState {

    /** The lambda, inside those that adapt it. */
    private static final int MAX_LAMBDAS = 12;
    private static final int MAX_DEPTH = 6;
    private static final int MAX_OBJECTS = 10_000;
    private static final Set<String> BEAN_ANNOTATIONS = Set.of("Component", "Service", "Repository");
    private static final int MAX_REFUSED = 1_000;
    private static final Deque<Refusal> REFUSED = new ArrayDeque<>();

    private record Refusal(WeakReference<Object> object, WeakReference<Object> run) {}

    private final Object run;
    /** For each captured value, the direct content of the objects that it leads to. */
    private final Map<Object, Map<Object, List<@Nullable Object>>> contents = new IdentityHashMap<>();
    /** The participant, and the beans that the lambdas have captured. */
    private final List<Object> services = new ArrayList<>();
    private final @Nullable Object participant;
    /** The outermost classes in which the lambdas are written. */
    private final List<Class<?>> authors = new ArrayList<>();

    /** @param run identifies the run of the workflow */
    public CapturedState(Object lambda, @Nullable Object participant, Object run) {
        this.run = run;
        this.participant = participant;
        if (participant != null) {
            services.add(participant);
        }
        capture(lambda, 0);
    }

    private void capture(@Nullable Object value, int depth) {
        if (value == null || depth == MAX_LAMBDAS) {
            return;
        }
        Class<?> type = value.getClass();
        if (isService(value)) {
            services.add(value);
            return;
        }
        if (type.isHidden() || type.isAnonymousClass()) {
            authors.add(type.getNestHost());
            Fingerprint.fields(value).forEach(captured -> capture(captured, depth + 1));
        }
        if (!type.isHidden()) {
            contents.put(value, reachableFrom(List.of(value), false));
        }
    }

    @SuppressWarnings("ReferenceEquality") // this very instance
    private boolean isService(Object value) {
        return value == participant || isBean(value.getClass());
    }

    /** Whether everything was recorded, and still has its content, whoever shares it. */
    public boolean isUnchanged() {
        for (Map<Object, List<@Nullable Object>> objects : contents.values()) {
            for (Map.Entry<Object, List<@Nullable Object>> object : objects.entrySet()) {
                if (objects.size() >= MAX_OBJECTS || leadsBeyond(object.getValue(), objects.keySet())
                        || !isSameContent(object.getValue(), ObjectContent.of(object.getKey()))) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Proxies and deeply nested objects are not recorded. */
    private static boolean leadsBeyond(List<@Nullable Object> content, Set<Object> recorded) {
        return content.stream().anyMatch(part -> part != null && !isValue(part) && !recorded.contains(part));
    }

    /** An object of this run that has changed since; null if there is none. */
    public @Nullable Object changed() {
        return firstOfThisRun((object, before) -> !isSameContent(before, ObjectContent.of(object)));
    }

    /**
     * An object of this run that has lost a value since; null if there is none. Later results may fill or extend it, unless it is a variable
     * or collection that the other lambda has captured too.
     */
    @Nullable
    Object overwritten(CapturedState other) {
        return firstOfThisRun((object, before) -> other.contents.containsKey(object) && isVariableOrList(object)
                ? !isSameContent(before, ObjectContent.of(object))
                : hasLostValue(object, before));
    }

    private static boolean isVariableOrList(Object value) {
        return value instanceof Collection || value.getClass().getName().startsWith("kotlin.jvm.internal.Ref$");
    }

    private static boolean hasLostValue(Object object, List<@Nullable Object> before) {
        List<@Nullable Object> after = ObjectContent.of(object);
        if (isSameContent(before, after)) {
            return false;
        }
        if (ObjectContent.isOfWrapper(object.getClass())) {
            // An added condition excludes rows.
            return true;
        }
        if (object instanceof Set<?> set && object.getClass().getName().startsWith("java.")) {
            return !set.containsAll(before);
        }
        if (object instanceof Map<?, ?> map && object.getClass().getName().startsWith("java.")) {
            int size = before.size() / 2;
            return IntStream.range(0, size).anyMatch(
                    i -> !map.containsKey(before.get(i)) || isLost(before.get(size + i), map.get(before.get(i))));
        }
        return after.size() < before.size()
                || IntStream.range(0, before.size()).anyMatch(i -> isLost(before.get(i), after.get(i)));
    }

    private static boolean isLost(@Nullable Object before, @Nullable Object after) {
        return before != null && !"".equals(before) && !isSame(before, after);
    }

    private @Nullable Object firstOfThisRun(BiPredicate<Object, List<@Nullable Object>> hasChanged) {
        Set<Object> shared = null;
        for (Map.Entry<Object, Map<Object, List<@Nullable Object>>> captured : contents.entrySet()) {
            for (Map.Entry<Object, List<@Nullable Object>> object : captured.getValue().entrySet()) {
                if (hasChanged.test(object.getKey(), object.getValue())) {
                    shared = shared == null ? sharedState() : shared;
                    boolean isShared = shared.contains(object.getKey()) || shared.contains(captured.getKey());
                    if ((!isShared || mayBeCached(object.getKey()))
                            && !outlived(captured.getKey(), object.getKey())) {
                        return object.getKey();
                    }
                }
            }
        }
        return null;
    }

    /** The step itself may have put such an object of its run into a cache of the participant. */
    private static boolean mayBeCached(Object value) {
        return Fingerprint.isEntity(value.getClass()) || !Fingerprint.idOf(value).isEmpty();
    }

    /** What a long-lived object leads to is long-lived too, although it may be another object in each run. */
    @SuppressWarnings("ReferenceEquality") // this very instance
    private boolean outlived(Object captured, Object changed) {
        boolean isOld = hasOutlivedARun(changed);
        return captured != changed && hasOutlivedARun(captured) || isOld;
    }

    /** An object that was refused before belongs to no single run, wherever it is held. Remembers it otherwise. */
    @SuppressWarnings("ReferenceEquality") // this very instance
    private boolean hasOutlivedARun(Object object) {
        synchronized (REFUSED) {
            REFUSED.removeIf(refusal -> refusal.object().get() == null);
            for (Refusal refusal : REFUSED) {
                if (refusal.object().get() == object) {
                    return refusal.run().get() != run;
                }
            }
            if (REFUSED.size() == MAX_REFUSED) {
                REFUSED.removeFirst();
            }
            REFUSED.add(new Refusal(new WeakReference<>(object), new WeakReference<>(run)));
            return false;
        }
    }

    private Set<Object> sharedState() {
        List<Object> roots = new ArrayList<>(services);
        List.copyOf(roots).forEach(root -> addStaticFields(root.getClass(), roots));
        authors.forEach(type -> addStaticFields(type, roots));
        return reachableFrom(roots, true).keySet();
    }

    private static void addStaticFields(Class<?> type, List<Object> values) {
        for (Field field : type.getDeclaredFields()) {
            try {
                Object value = Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()
                        ? field.get(null)
                        : null;
                if (value != null) {
                    values.add(value);
                }
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private static boolean isSameContent(List<@Nullable Object> before, List<@Nullable Object> after) {
        return before.size() == after.size()
                && IntStream.range(0, before.size()).allMatch(i -> isSame(before.get(i), after.get(i)));
    }

    @SuppressWarnings("ReferenceEquality") // the content of other objects is compared separately
    private static boolean isSame(@Nullable Object before, @Nullable Object after) {
        return before == after || before != null && isValue(before) && before.equals(after);
    }

    private static boolean isValue(Object value) {
        return value instanceof Comparable && value.getClass().getName().startsWith("java.")
                && !(value instanceof StringBuilder || value instanceof Date || value instanceof Calendar)
                || value instanceof Enum;
    }

    private Map<Object, List<@Nullable Object>> reachableFrom(List<Object> roots, boolean entersServices) {
        Map<Object, List<@Nullable Object>> found = new IdentityHashMap<>();
        List<@Nullable Object> level = new ArrayList<>(roots);
        for (int depth = 0; depth < MAX_DEPTH; depth++) {
            List<@Nullable Object> next = new ArrayList<>();
            for (Object value : level) {
                if (value != null && !isValue(value) && found.size() < MAX_OBJECTS && !found.containsKey(value)
                        && (entersServices || !isService(value))) {
                    List<@Nullable Object> content = ObjectContent.of(value);
                    found.put(value, content);
                    next.addAll(content);
                }
            }
            level = next;
        }
        return found;
    }

    private static boolean isBean(Class<?> type) {
        List<String> annotations = Stream.of(type.getAnnotations()).map(one -> one.annotationType().getSimpleName())
                .toList();
        // A prototype may belong to one run.
        return Proxies.isProxy(type)
                || annotations.stream().anyMatch(BEAN_ANNOTATIONS::contains) && !annotations.contains("Scope");
    }
}
