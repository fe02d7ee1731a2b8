package io.holdfast.spring.internal.analysis;

import io.holdfast.client.Workflow;
import io.holdfast.client.internal.ClientRuntime;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.security.CodeSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.asm.Type;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Follows the calls of an operation through the application's objects. The receivers of a call are the values of the fields that the caller
 * reads, or else the beans of the called type. It creates no bean, and does not enter libraries or other branches. For one thread.
 */
public final class ReachableCode {

    private static final int MAX_METHODS = 5_000;
    private static final int MAX_ELEMENTS = 32;
    private static final String MAPPER_FACTORY = "org.mybatis.spring.mapper.MapperFactoryBean";
    private static final List<Class<?>> TASK_TYPES = List.of(Runnable.class, Callable.class, Supplier.class);
    private static final Pattern TASK_METHOD = Pattern.compile("(run|call|get)\\(\\).*");
    private static final List<String> LIBRARIES = List.of("java.", "javax.", "jakarta.", "jdk.", "sun.", "com.sun.",
            "kotlin.", "kotlinx.", "org.springframework.", "org.hibernate.", "org.apache.", "org.mybatis.",
            "com.baomidou.",
            "org.jooq.", "org.slf4j.", "ch.qos.", "io.micrometer.", "io.opentelemetry.", "io.sentry.",
            "com.fasterxml.", "tools.jackson.", "com.google.common.", "io.holdfast.api.", "io.holdfast.client.",
            "io.holdfast.fence.");

    /**
     * A call that an operation can make.
     *
     * @param path     the methods that lead to it, for messages
     * @param type     the class of the receiver, or the called type if the receiver is unknown
     * @param receiver possibly a proxy; null if it is unknown or does not exist yet
     */
    public record Call(String path, Class<?> type, @Nullable Object receiver, String signature) {

        public String methodName() {
            return signature.substring(0, signature.indexOf('('));
        }

        public Optional<Method> method() {
            try {
                return Stream.of(ReflectionUtils.getUniqueDeclaredMethods(type))
                        .filter(this::invokes).findFirst();
            } catch (IllegalStateException e) {
                // The class names an absent library, so Spring cannot advise it either.
                return Optional.empty();
            }
        }

        /** Kotlin passes default arguments through a static method, which takes the receiver first and then calls it. */
        private boolean invokes(Method method) {
            String own = ClassCode.signature(method);
            if (!methodName().endsWith("$default")) {
                return own.equals(signature);
            }
            return methodName().equals(method.getName() + "$default")
                    && signature.contains(own.substring(own.indexOf('(') + 1, own.indexOf(')')) + "I");
        }
    }

    private final ConfigurableListableBeanFactory beans;
    private final ClassCode code;
    private final String rootPackage;
    private final Map<Class<?>, String[]> beanNames = new HashMap<>();
    private final Object participant;
    private final Predicate<Call> excludesMethod;

    public ReachableCode(ConfigurableListableBeanFactory beans, Object participant) {
        this(beans, participant, callee -> false);
    }

    /** @param excludesLambdas selects the methods whose lambdas are not followed */
    public ReachableCode(ConfigurableListableBeanFactory beans, Object participant,
            Predicate<ClassCode.Member> excludesLambdas) {
        this(beans, participant, excludesLambdas, call -> false);
    }

    /** @param excludesMethod selects the calls that are not followed */
    ReachableCode(ConfigurableListableBeanFactory beans, Object participant,
            Predicate<ClassCode.Member> excludesLambdas, Predicate<Call> excludesMethod) {
        this.excludesMethod = excludesMethod;
        this.beans = beans;
        this.participant = participant;
        this.code = new ClassCode(participant.getClass().getClassLoader(), excludesLambdas);
        this.rootPackage = participant.getClass().getPackageName().replaceFirst("^([^.]+\\.[^.]+)\\..*", "$1");
    }

    /**
     * Lambdas that an operation passes to a method.
     *
     * @param path    the methods that lead to the call, for messages
     * @param context the code of the caller's class that the operation reaches
     * @param code    that part of it which the lambdas reach
     * @param calls   the calls that leave it, nearest first
     * @param entry   the signature of the method through which the operation enters that class
     */
    public record Lambdas(String path, String callerName, ClassCode.Task task, List<ClassCode.Body> context,
            List<ClassCode.Body> code, Supplier<List<Call>> calls, String entry) {}

    /** The calls that leave an object, nearest first. */
    public List<Call> from(Method operation) {
        return follow(callsOf(entry(operation)));
    }

    /** The lambdas in all code that an operation reaches. */
    public List<Lambdas> lambdasOf(Method operation) {
        List<Lambdas> found = new ArrayList<>();
        for (Call caller : applicationCodeOf(operation)) {
            List<ClassCode.Body> bodies = code.closure(caller.type(), List.of(caller.signature()));
            for (ClassCode.Body body : bodies) {
                for (ClassCode.Task task : body.tasks()) {
                    List<ClassCode.Body> own = code.closure(caller.type(), task);
                    found.add(new Lambdas(pathThrough(caller), body.name(), task, bodies, own,
                            () -> follow(callsIn(own, bodies, caller)), caller.signature()));
                }
            }
        }
        return found;
    }

    /** The calls that precede a task in the methods that lead to it, other than in a method that begins a transaction. */
    public List<Call> before(ClassCode.Task task, Method operation) {
        List<Call> found = new ArrayList<>();
        for (Call caller : applicationCodeOf(operation)) {
            if (WritingCalls.beginsTransaction(caller) || !regionOf(caller).passes(task)) {
                continue;
            }
            List<ClassCode.Body> bodies = code.closure(caller.type(), List.of(caller.signature()));
            Function<ClassCode.Body, CodeRegion> regionOf = part -> {
                List<ClassCode.Body> own = code.closure(caller.type(), part);
                return region(own, follow(callsIn(own, bodies, caller)));
            };
            bodies.stream().filter(body -> regionOf.apply(body).passes(task)).forEach(body -> body.calls().stream()
                    .takeWhile(call -> !(call.equals(task.callee()) && body.tasks().contains(task)))
                    .map(call -> regionOf.apply(body.only(call))).takeWhile(region -> !region.passes(task))
                    .forEach(region -> found.addAll(region.calls())));
        }
        return found;
    }

    /** As {@link #from}, in the order of the code and with repetitions. It follows neither lambdas nor the calls that are opaque. */
    public List<Call> inOrder(Method operation, Predicate<Call> isOpaque) {
        List<Call> found = new ArrayList<>();
        addInOrder(entry(operation), isOpaque, new HashSet<>(), found);
        return found;
    }

    private void addInOrder(Call caller, Predicate<Call> isOpaque, Set<String> entered, List<Call> found) {
        List<ClassCode.Body> bodies = code.closure(caller.type(), List.of(caller.signature()));
        String method = caller.type().getName() + "." + caller.signature();
        if (bodies.isEmpty() || found.size() >= MAX_METHODS || !entered.add(method)) {
            return;
        }
        for (ClassCode.Member member : bodies.get(0).sequence()) {
            List<Call> calls = callsIn(List.of(bodies.get(0).only(member)), bodies, caller);
            found.addAll(calls);
            Stream<Call> next = calls.isEmpty() && code.isOwn(member, caller.type())
                    ? Stream.of(new Call(caller.path(), caller.type(), caller.receiver(), member.signature()))
                    : calls.stream().filter(call -> isApplicationCode(call) && !isOpaque.test(call));
            next.forEach(call -> addInOrder(call, isOpaque, entered, found));
        }
        entered.remove(method);
    }

    public ReturnedFutures futuresOf(Method operation) {
        Map<String, List<ClassCode.Body>> entered = new HashMap<>();
        applicationCodeOf(operation)
                .forEach(caller -> entered.computeIfAbsent(caller.signature(), key -> new ArrayList<>())
                        .addAll(code.closure(caller.type(), List.of(caller.signature()))));
        return new ReturnedFutures(entered);
    }

    /**
     * Code that runs while a monitor or lock is held.
     *
     * @param method the one that holds it
     */
    public record Locked(String path, String method, List<Call> calls) {}

    /** The critical sections in all code that an operation reaches. */
    public List<Locked> criticalSectionsOf(Method operation) {
        List<Locked> found = new ArrayList<>();
        for (Call caller : applicationCodeOf(operation)) {
            List<ClassCode.Body> bodies = code.closure(caller.type(), List.of(caller.signature()));
            for (ClassCode.Body body : bodies) {
                if (!body.locked().isEmpty()) {
                    found.add(new Locked(pathThrough(caller), body.name(),
                            follow(callsIn(code.closure(caller.type(), body.criticalSection()), bodies, caller))));
                }
            }
        }
        return found;
    }

    /** The code that an operation reaches. */
    public CodeRegion regionOf(Method operation) {
        return regionOf(entry(operation));
    }

    /** The code that a call reaches, if it enters the application. */
    public CodeRegion regionOf(Call call) {
        return region(code.closure(call.type(), List.of(call.signature())), follow(callsOf(call)));
    }

    public CodeRegion regionOf(Lambdas lambdas) {
        return region(lambdas.code(), lambdas.calls().get());
    }

    /** The code that the methods, constructors and static initializer of a class reach, if their signatures are selected. */
    public CodeRegion regionOf(Class<?> type, Predicate<String> isSelected) {
        return regionIn(type, code.closure(type, code.methods(type).keySet().stream().filter(isSelected).toList()));
    }

    /** Adds the code of the named task classes among these, which no lambda leads to. */
    public CodeRegion withTasks(CodeRegion region, Stream<String> classes) {
        List<CodeRegion> all = Stream.concat(Stream.of(region), classes.distinct().filter(name -> !isLibrary(name))
                .flatMap(name -> Stream.<Class<?>>ofNullable(code.load(name)))
                .filter(type -> !type.isAnonymousClass()
                        && TASK_TYPES.stream().anyMatch(task -> task.isAssignableFrom(type)))
                .map(type -> regionOf(type, TASK_METHOD.asMatchPredicate()))).toList();
        return new CodeRegion(all.stream().flatMap(one -> one.calls().stream()).toList(),
                all.stream().flatMap(one -> one.bodies().stream()).toList());
    }

    /** The classes of the task objects in the fields that an operation reaches. */
    public Stream<String> heldTasksOf(Method operation) {
        return TASK_TYPES.stream().flatMap(type -> fieldsOf(operation, type).stream()).map(UsedField::value)
                .filter(Objects::nonNull).map(task -> ClassUtils.getUserClass(task).getName());
    }

    /** The code that a method reaches after a call. */
    CodeRegion regionAfter(ClassCode.Position position) {
        return regionIn(position.type(), code.closure(position.type(), ClassCode.after(position)));
    }

    private CodeRegion regionIn(Class<?> type, List<ClassCode.Body> own) {
        return region(own, follow(callsIn(own, own, new Call("", type, null, "<clinit>()V"))));
    }

    private CodeRegion region(List<ClassCode.Body> own, List<Call> calls) {
        return new CodeRegion(calls, Stream.concat(own.stream(), calls.stream().filter(this::isApplicationCode)
                .flatMap(call -> code.closure(call.type(), List.of(call.signature())).stream())).toList());
    }

    /** The field of the application that an instruction names. */
    public Optional<Field> field(ClassCode.Member member) {
        Class<?> owner = isLibrary(member.owner()) ? null : code.load(member.owner());
        return Optional.ofNullable(owner == null ? null : ReflectionUtils.findField(owner, member.signature()));
    }

    public boolean isBeanType(Class<?> type) {
        return beanNamesOf(type).length > 0;
    }

    /** The calls that leave the last lambda of each call of certain methods, in all code that an operation reaches. */
    public List<List<Call>> fromLastLambdas(Method operation, Predicate<ClassCode.Member> callees) {
        return lambdas(operation, callees, ClassCode.Task::lastLambda).stream().map(Lambda::calls).toList();
    }

    /** The code that the first lambda of each such call reaches. */
    public Map<ClassCode.Task, CodeRegion> firstLambdasOf(Method operation, Predicate<ClassCode.Member> callees) {
        Map<ClassCode.Task, CodeRegion> found = new IdentityHashMap<>();
        lambdas(operation, callees, ClassCode.Task::firstLambda)
                .forEach(lambda -> found.put(lambda.task(), region(lambda.bodies(), lambda.calls())));
        return found;
    }

    /** An argument of a task, with its code and the calls that leave it. */
    private record Lambda(ClassCode.Task task, List<ClassCode.Body> bodies, List<Call> calls) {}

    private List<Lambda> lambdas(Method operation, Predicate<ClassCode.Member> callees,
            Function<ClassCode.Task, ClassCode.Body> argument) {
        List<Lambda> found = new ArrayList<>();
        for (Call caller : applicationCodeOf(operation)) {
            List<ClassCode.Body> bodies = code.closure(caller.type(), List.of(caller.signature()));
            bodies.stream().flatMap(body -> body.tasks().stream()).filter(task -> callees.test(task.callee()))
                    .forEach(task -> {
                        List<ClassCode.Body> own = code.closure(caller.type(), argument.apply(task));
                        found.add(new Lambda(task, own, follow(callsIn(own, bodies, caller))));
                    });
        }
        return found;
    }

    /** The classes of the application among what the lambdas of an entry capture. */
    public Stream<Class<?>> capturedBy(ClassCode.Body entry) {
        return entry.calls().stream()
                .flatMap(lambda -> Stream
                        .of(Type.getArgumentTypes(lambda.signature().substring(lambda.name().length()))))
                .map(Type::getClassName).filter(name -> !isLibrary(name))
                .flatMap(name -> Stream.<Class<?>>ofNullable(code.load(name)));
    }

    /** The fields that the lambdas of an entry read directly on what they capture. */
    public Stream<ClassCode.Member> capturedFieldsOf(ClassCode.Body entry) {
        return entry.calls().stream()
                .flatMap(lambda -> Stream.<Class<?>>ofNullable(code.load(lambda.owner()))
                        .flatMap(owner -> CapturedUses.of(owner, lambda).stream()))
                .filter(use -> !isLibrary(use.owner()))
                .flatMap(use -> use.signature().contains("(")
                        ? Stream.<Class<?>>ofNullable(code.load(use.owner()))
                                .flatMap(type -> code.closure(type, List.of(use.signature())).stream())
                                .flatMap(getter -> getter.fields().stream())
                        : Stream.of(use));
    }

    /** A field that reachable code uses, and the object that has it; null if it is static. */
    public record UsedField(Field field, @Nullable Object owner) {

        /** Null also if it is static, because reading it could initialize its class. */
        public @Nullable Object value() {
            return owner != null && field.trySetAccessible() ? ReflectionUtils.getField(field, owner) : null;
        }
    }

    /** The fields of a type in all code that an operation reaches. */
    public List<UsedField> fieldsOf(Method operation, Class<?> type) {
        List<UsedField> found = new ArrayList<>();
        for (Call caller : applicationCodeOf(operation)) {
            Object self = self(caller);
            code.closure(caller.type(), List.of(caller.signature())).stream().flatMap(body -> body.fields().stream())
                    .distinct().forEach(member -> {
                        Field field = field(member).orElse(null);
                        if (field != null && type.isAssignableFrom(field.getType())
                                && (member.isStatic() || field.getDeclaringClass().isInstance(self))) {
                            found.add(new UsedField(field, member.isStatic() ? null : self));
                        }
                    });
        }
        return found;
    }

    private List<Call> applicationCodeOf(Method operation) {
        return Stream.concat(Stream.of(entry(operation)), from(operation).stream().filter(this::isApplicationCode))
                .toList();
    }

    private Call entry(Method operation) {
        return callOn("", participant, ClassCode.signature(operation));
    }

    private List<Call> follow(List<Call> first) {
        List<Call> found = new ArrayList<>();
        Map<Object, Set<String>> entered = new IdentityHashMap<>();
        Deque<List<Call>> open = new ArrayDeque<>(List.of(first));
        for (int count = 0; count < MAX_METHODS && !open.isEmpty(); count++) {
            for (Call call : open.remove()) {
                Object identity = call.receiver() == null ? call.type() : call.receiver();
                if (entered.computeIfAbsent(identity, key -> new HashSet<>()).add(call.signature())) {
                    found.add(call);
                    if (isApplicationCode(call)) {
                        open.add(callsOf(call));
                    }
                }
            }
        }
        return found;
    }

    private boolean isApplicationCode(Call call) {
        return !isLibrary(call.type()) && !isBranchCall(call) && !DataSource.class.isAssignableFrom(call.type())
                && (call.receiver() != null || call.type().getName().startsWith(rootPackage)
                        || isBesideParticipant(call.type())
                        || isBeanType(call.type()))
                && !excludesMethod.test(call);
    }

    /** In the same jar, or in a folder of class files. */
    private boolean isBesideParticipant(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        return source != null && source.getLocation() != null
                && (source.equals(ClassUtils.getUserClass(participant).getProtectionDomain().getCodeSource())
                        || source.getLocation().getProtocol().equals("file")
                                && source.getLocation().getPath().endsWith("/"));
    }

    public boolean callsBranch(CodeRegion region) {
        return region.calls().stream().anyMatch(ReachableCode::isBranchCall)
                || region.bodies().stream().flatMap(body -> body.calls().stream())
                        .flatMap(call -> Stream.<Class<?>>ofNullable(code.load(call.owner())))
                        .anyMatch(ClientRuntime::isContract);
    }

    /** A participant may be injected by its class. */
    static boolean isBranchCall(Call call) {
        return (call.receiver() == null || call.receiver() instanceof Advised)
                && Stream.of(ClassUtils.getAllInterfacesForClass(call.type())).filter(ClientRuntime::isContract)
                        .flatMap(contract -> Stream.of(contract.getMethods()))
                        .anyMatch(operation -> Modifier.isAbstract(operation.getModifiers())
                                && ClassCode.signature(operation).equals(call.signature()));
    }

    /** As opposed to a class of a library, or a generated proxy. */
    public static boolean isApplication(Class<?> type) {
        return !isLibrary(type) && !Proxy.isProxyClass(type) && !type.getName().contains("$$");
    }

    public static boolean isLibrary(Class<?> type) {
        return isLibrary(type.getName());
    }

    public static boolean isLibrary(String type) {
        return LIBRARIES.stream().anyMatch(type::startsWith);
    }

    private static String pathThrough(Call caller) {
        return (caller.path().isEmpty() ? "" : caller.path() + " -> ") + ClassUtils.getShortName(caller.type()) + "."
                + caller.methodName();
    }

    private static @Nullable Object self(Call caller) {
        return caller.receiver() == null ? null : AdviceChain.singletonTarget(caller.receiver());
    }

    private List<Call> callsOf(Call caller) {
        Object self = self(caller);
        if (self != null && self.getClass().isHidden() && !caller.type().isInterface()) {
            return callsOfLambda(self, caller);
        }
        List<ClassCode.Body> bodies = code.closure(caller.type(), List.of(caller.signature()));
        return callsIn(bodies, bodies, caller);
    }

    /** A lambda has no class file. It may also use whatever it has captured. */
    private List<Call> callsOfLambda(Object lambda, Call caller) {
        String path = pathThrough(caller);
        List<Object> captured = Stream.of(lambda.getClass().getDeclaredFields()).flatMap(field -> values(field, lambda))
                .toList();
        List<Call> calls = new ArrayList<>();
        captured.forEach(value -> calls.add(callOn(path, value, caller.signature())));
        for (ClassCode.Member target : StoredLambdas.targetsOf(lambda.getClass(), code)) {
            Class<?> owner = code.load(target.owner());
            if (owner != null && !ClientRuntime.isContract(owner)) {
                List<Call> onValues = captured.stream().filter(owner::isInstance)
                        .flatMap(value -> callsOn(path, value, target.signature())).toList();
                calls.addAll(onValues.isEmpty() ? callsOnBeans(path, owner, target) : onValues);
            }
        }
        return calls;
    }

    /** Whether the class file of a workflow shows none of its steps, which it may reach by reflection or an event. */
    public boolean hidesSteps(Method action) {
        List<ClassCode.Body> bodies = regionOf(action).bodies();
        return !bodies.isEmpty() && bodies.stream().flatMap(body -> body.calls().stream())
                .noneMatch(call -> call.owner().equals(Workflow.class.getName()));
    }

    /** @param context the code whose fields may hold the receivers */
    private List<Call> callsIn(List<ClassCode.Body> bodies, List<ClassCode.Body> context, Call caller) {
        String path = pathThrough(caller);
        Object self = self(caller);
        List<Call> calls = new ArrayList<>();
        List<Object> values = Stream.concat(Stream.ofNullable(caller.type().isInterface() ? caller.receiver() : null),
                context.stream().flatMap(body -> body.fields().stream()).distinct()
                        .flatMap(field -> values(field, self)))
                .toList();
        bodies.stream().flatMap(body -> body.calls().stream()).distinct().forEach(member -> {
            Class<?> owner = code.load(member.owner());
            if (owner != null && owner != Object.class && !ClientRuntime.isContract(owner)) {
                List<Call> onValues = values.stream().filter(value -> !member.isStatic() && owner.isInstance(value))
                        .flatMap(value -> callsOn(path, value, member.signature())).toList();
                calls.addAll(onValues);
                if (onValues.isEmpty() && !code.isOwn(member, caller.type())) {
                    calls.addAll(callsOnBeans(path, owner, member));
                }
            }
        });
        return calls;
    }

    private List<Call> callsOnBeans(String path, Class<?> owner, ClassCode.Member member) {
        List<Call> calls = new ArrayList<>();
        for (String name : member.isStatic() || isLibrary(owner) ? new String[0] : beanNamesOf(owner)) {
            Object bean = beans.getSingleton(name);
            if (bean instanceof FactoryBean && Supertypes.of(bean.getClass())
                    .anyMatch(factory -> factory.getName().equals(MAPPER_FACTORY))) {
                // Unlike other factories, it only creates a proxy.
                bean = beans.getBean(name);
            }
            Class<?> type = beans.getType(name, false);
            if (bean != null && owner.isInstance(bean) && !hasChangingTarget(bean)) {
                callsOn(path, bean, member.signature()).forEach(calls::add);
            } else if (type != null) {
                calls.add(new Call(path, ClassUtils.getUserClass(type), null, member.signature()));
            }
        }
        return calls.isEmpty() ? List.of(new Call(path, owner, null, member.signature())) : calls;
    }

    private String[] beanNamesOf(Class<?> type) {
        return beanNames.computeIfAbsent(type, missing -> beans.getBeanNamesForType(type, true, false));
    }

    private static Stream<Call> callsOn(String path, Object receiver, String signature) {
        return Stream.concat(Stream.of(receiver), RepositoryFragments.implementing(receiver, signature))
                .map(target -> callOn(path, target, signature));
    }

    private static Call callOn(String path, Object receiver, String signature) {
        Class<?> type = ClassUtils.getUserClass(AdviceChain.singletonTarget(receiver));
        if (Proxy.isProxyClass(receiver.getClass()) && (isLibrary(type) || Proxy.isProxyClass(type))) {
            // A mapper or repository: its interface has the statements and default methods.
            for (Class<?> declared : receiver.getClass().getInterfaces()) {
                for (Method method : isLibrary(declared) ? new Method[0] : declared.getMethods()) {
                    if (!isLibrary(method.getDeclaringClass()) && ClassCode.signature(method).equals(signature)
                            && (method.isDefault() || !Proxy.isProxyClass(type))) {
                        return new Call(path, method.isDefault() ? method.getDeclaringClass() : declared, receiver,
                                signature);
                    }
                }
            }
        }
        return new Call(path, type, receiver, signature);
    }

    private Stream<Object> values(ClassCode.Member member, @Nullable Object self) {
        Class<?> owner = code.load(member.owner());
        // Reading a static field could initialize its class.
        Field field = owner == null || self == null || !owner.isInstance(self)
                ? null
                : ReflectionUtils.findField(owner, member.signature());
        return field == null || self == null ? Stream.empty() : values(field, self);
    }

    /** The value of a field, and its elements if it is a container of the JDK. */
    private static Stream<Object> values(Field field, Object self) {
        Object value = field.getType().isPrimitive() || !field.trySetAccessible()
                ? null
                : ReflectionUtils.getField(field, Modifier.isStatic(field.getModifiers()) ? null : self);
        if (value == null) {
            return Stream.empty();
        }
        Object container = value instanceof Map<?, ?> map && isOfJdk(value) ? map.values() : value;
        Stream<?> elements = container instanceof Collection<?> collection && isOfJdk(container)
                ? Stream.of(collection.toArray())
                : container instanceof Optional<?> optional ? optional.stream() : Stream.empty();
        return Stream.<Object>concat(Stream.of(value), elements.limit(MAX_ELEMENTS))
                .filter(one -> one != null && !hasChangingTarget(one));
    }

    private static boolean isOfJdk(Object value) {
        return value.getClass().getName().startsWith("java.util.");
    }

    /** As a {@code @Lazy} or scoped proxy has. */
    private static boolean hasChangingTarget(Object value) {
        return value instanceof Advised proxy && !proxy.getTargetSource().isStatic();
    }
}
