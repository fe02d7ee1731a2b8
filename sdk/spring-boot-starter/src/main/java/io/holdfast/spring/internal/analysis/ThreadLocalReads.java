package io.holdfast.spring.internal.analysis;

import io.holdfast.spring.internal.analysis.ClassCode.Body;
import io.holdfast.spring.internal.analysis.ClassCode.Member;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.ReachableCode.UsedField;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.ResolvableType;

/**
 * The thread-locals of the application that an operation reads and does not set. It covers its advice, its listeners, and the code that MyBatis
 * runs for its statements. For one thread.
 */
public final class ThreadLocalReads {

    private static final Logger LOG = LoggerFactory.getLogger(ThreadLocalReads.class);
    private static final Pattern THREAD_LOCAL = Pattern.compile(".*ThreadLocal");
    private static final Pattern CONTAINER = Pattern.compile("java\\.util\\..*");
    private static final Pattern LOGGER = Pattern
            .compile("org\\.slf4j\\..*|.*\\.(logging|log4j)\\..*|java\\.io\\.PrintStream|io\\.micrometer\\..*");

    private final ConfigurableListableBeanFactory beans;
    private final ReachableCode code;
    private final List<Body> bodies = new ArrayList<>();
    /** The code of objects that a library may call by reflection. */
    private final List<CodeRegion> reflected = new ArrayList<>();
    private final List<UsedField> ofCallbacks = new ArrayList<>();
    /** Their reads count, but not their assignments, because another strategy may be selected. */
    private final Set<Member> ofStrategies = new HashSet<>();
    private final Set<Field> inSql = new HashSet<>();
    private final List<UsedField> variables = new ArrayList<>();

    /** @param bean the participant with its advice */
    public ThreadLocalReads(ConfigurableListableBeanFactory beans, Object bean, Method operation) {
        this.beans = beans;
        Object participant = AdviceChain.singletonTarget(bean);
        code = new ReachableCode(beans, participant);
        CodeRegion region = code.regionOf(operation);
        add(new IndirectCode(participant, operation));
        IndirectCode.adviceOf(bean, operation).forEach(this::add);
        IndirectCode.of(beans, region).forEach(this::add);
        List<Call> statements = region.calls().stream().filter(WritingCalls::isMapper).toList();
        statements.stream().flatMap(call -> MapperStatements.pluginsOf(call)).distinct()
                .filter(plugin -> !plugin.getClass().getName().startsWith("io.holdfast.spring.internal."))
                .flatMap(IndirectCode::methodsOf).filter(entry -> entry.method().getName().equals("intercept"))
                .forEach(this::add);
        ClassCode classes = new ClassCode(participant.getClass().getClassLoader());
        statements.stream().flatMap(call -> MapperStatements.classesOf(call)).distinct()
                .filter(name -> !ReachableCode.isLibrary(name))
                .flatMap(name -> Stream.<Class<?>>ofNullable(classes.load(name))).forEach(this::addBuilder);
        List<Class<?>> created = applicationClasses(
                region.created().flatMap(name -> Stream.<Class<?>>ofNullable(classes.load(name))));
        created.forEach(type -> addStoredValues(code.regionOf(type, signature -> signature.startsWith("<init>"))));
        Stream<Class<?>> ofMappers = statements.stream()
                .flatMap(call -> Stream.concat(MapperStatements.typeHandlersOf(call),
                        call.method().stream().flatMap(method -> Stream.of(method.getParameterTypes()))));
        applicationClasses(Stream.of(created.stream(), Stream.of(operation.getParameterTypes()), ofMappers)
                .flatMap(types -> types)).forEach(type -> {
                    reflected.add(code.regionOf(type, signature -> true));
                    ifLinkable(() -> applicationClasses(StrategyCode.namedByAnnotationsOf(type))
                            .forEach(named -> addStrategy(code.regionOf(named, signature -> true))));
                });
        ifLinkable(() -> StrategyCode.ofConstants(region, code, classes).forEach(this::addStrategy));
        PossibleCallbacks possible = new PossibleCallbacks(beans, classes, region);
        possible.types().forEach(type -> ifLinkable(() -> reflected.add(code.regionOf(type, signature -> true))));
        WriteCallbacks callbacks = new WriteCallbacks(classes, region);
        Stream.concat(possible.methodsOfBeans(), callbacks.possibleAuditors(beans)).forEach(entry -> ifLinkable(() -> {
            ReachableCode own = new ReachableCode(beans, entry.bean());
            reflected.add(own.regionOf(entry.method()));
            ofCallbacks.addAll(own.fieldsOf(entry.method(), ThreadLocal.class));
        }));

        callbacks.auditors(beans).forEach(this::add);
        callbacks.ofEntities(code).forEach(callback -> {
            bodies.addAll(callback.bodies());
            addStoredValues(callback);
        });
    }

    private void addStrategy(CodeRegion strategy) {
        reflected.add(strategy);
        addStoredValues(strategy);
        strategy.bodies().forEach(body -> ofStrategies.addAll(body.calls()));
    }

    /** A hook for a missing library cannot run, and must not end the check of the other code. */
    private static void ifLinkable(Runnable analysis) {
        try {
            analysis.run();
        } catch (LinkageError | TypeNotPresentException e) {
            LOG.debug("A persistence hook cannot be checked for thread-locals", e);
        }
    }

    /** With their supertypes. */
    private static List<Class<?>> applicationClasses(Stream<Class<?>> types) {
        return types.filter(type -> !type.isPrimitive() && !type.isArray()).flatMap(Supertypes::of)
                .filter(ReachableCode::isApplication).distinct().toList();
    }

    private void add(IndirectCode entry) {
        ReachableCode own = new ReachableCode(beans, entry.bean());
        bodies.addAll(own.regionOf(entry.method()).bodies());
        variables.addAll(own.fieldsOf(entry.method(), ThreadLocal.class));
    }

    /** MyBatis calls some getter of the class, or lets it bind a parameter. Whatever it returns becomes SQL. */
    private void addBuilder(Class<?> type) {
        CodeRegion region = code.regionOf(type,
                signature -> !signature.endsWith(")V") || signature.contains("(Ljava/sql/PreparedStatement;"));
        addStoredValues(region);
    }

    private void addStoredValues(CodeRegion region) {
        List<Field> found = staticVariablesOf(region).toList();
        found.forEach(field -> variables.add(new UsedField(field, null)));
        inSql.addAll(found);
    }

    private Stream<Field> staticVariablesOf(CodeRegion region) {
        return region.fields().flatMap(member -> code.field(member).stream())
                .filter(field -> Modifier.isStatic(field.getModifiers())
                        && ThreadLocal.class.isAssignableFrom(field.getType()));
    }

    /** As {@link #all}, with those that it may read by reflection, or sets only for a part of its code. */
    public List<UsedField> possible() {
        return Stream
                .concat(Stream.concat(variables.stream(), ofCallbacks.stream()),
                        reflected.stream().flatMap(this::staticVariablesOf).map(field -> new UsedField(field, null)))
                .distinct().filter(used -> used.field().trySetAccessible()).toList();
    }

    /** As {@link #possible}, for {@link #ofLibraries}. */
    public List<LibraryContext> possibleOfLibraries() {
        return Stream.of(LibraryContext.values())
                .filter(context -> reflected.stream().flatMap(region -> region.bodies().stream())
                        .flatMap(body -> body.calls().stream()).anyMatch(context::mayBeReadBy)
                        || bodies.stream().flatMap(body -> body.calls().stream()).anyMatch(context::mayBeReadBy))
                .toList();
    }

    public List<ScopedBean> scopedBeans() {
        return ScopedBean.in(beans).filter(bean -> bodies.stream().anyMatch(bean::isUsedBy)).toList();
    }

    /** As {@link #possible}, for {@link #scopedBeans}. */
    public List<ScopedBean> possibleScopedBeans() {
        return ScopedBean.in(beans)
                .filter(bean -> Stream
                        .concat(bodies.stream(), reflected.stream().flatMap(region -> region.bodies().stream()))
                        .anyMatch(bean::isUsedBy))
                .toList();
    }

    public List<UsedField> all() {
        return variables.stream().distinct().filter(used -> used.field().trySetAccessible()
                && !isAssigned(used.field())).toList();
    }

    private Stream<Body> usersOf(Field variable) {
        return bodies.stream().filter(body -> body.fields().stream()
                .anyMatch(member -> code.field(member).equals(Optional.of(variable))));
    }

    /** An accessor that creates a missing value does not assign its content. */
    private boolean isAssigned(Field variable) {
        List<Body> users = usersOf(variable).toList();
        Class<?> content = ResolvableType.forField(variable).as(ThreadLocal.class).getGeneric().toClass();
        if (!Map.class.isAssignableFrom(content) && !Collection.class.isAssignableFrom(content)) {
            return users.stream()
                    .anyMatch(body -> calls(body, THREAD_LOCAL, "set")
                            && !(calls(body, THREAD_LOCAL, "get") && isAccessor(body, content)))
                    || bodies.stream().filter(body -> !body.name().equals("<init>"))
                            .flatMap(body -> body.assigned().stream())
                            .anyMatch(field -> field.owner().equals(content.getName()));
        }
        Set<String> accessors = users.stream().map(Body::name).collect(Collectors.toSet());
        Stream<Body> throughAccessor = bodies.stream().filter(body -> body.calls().stream()
                .anyMatch(call -> call.owner().equals(variable.getDeclaringClass().getName())
                        && accessors.contains(call.name())
                        && call.signature().contains(")Ljava/util/")));
        return users.stream().anyMatch(body -> calls(body, THREAD_LOCAL, "set") && !calls(body, THREAD_LOCAL, "get"))
                || Stream.concat(users.stream(), throughAccessor)
                        .anyMatch(body -> calls(body, CONTAINER, "put|push|add(First|Last)?")
                                && !calls(body, CONTAINER, "get.*|peek.*"));
    }

    /** Whether it is called without arguments, and returns the content. */
    private boolean isAccessor(Body user, Class<?> content) {
        String signature = user.name() + "()" + content.descriptorString();
        return bodies.stream().flatMap(body -> body.calls().stream())
                .anyMatch(call -> call.signature().equals(signature));
    }

    private static boolean calls(Body body, Pattern owner, String names) {
        return body.calls().stream()
                .anyMatch(call -> owner.matcher(call.owner()).matches() && call.name().matches(names));
    }

    /** Whether a logger is the next to be called after each read, other than getters and the JDK. */
    public boolean isOnlyLogged(Field variable) {
        List<Body> direct = usersOf(variable).toList();
        return !inSql.contains(variable) && isOnlyLogged((body, call) -> THREAD_LOCAL.matcher(call.owner()).matches()
                && call.name().equals("get") && direct.contains(body));
    }

    /** Those that it reads for more than a log, and does not set. */
    public List<LibraryContext> ofLibraries() {
        List<Member> calls = bodies.stream().flatMap(body -> body.calls().stream()).toList();
        return Stream.of(LibraryContext.values())
                .filter(context -> calls.stream().noneMatch(context::isSetBy))
                .filter(context -> ofStrategies.stream().anyMatch(context::isReadBy)
                        || calls.stream().anyMatch(context::isReadBy)
                                && !isOnlyLogged((body, call) -> context.isReadBy(call)))
                .toList();
    }

    private boolean isOnlyLogged(BiPredicate<Body, Member> isRead) {
        Set<String> accessors = new HashSet<>();
        boolean isLogged = false;
        for (int known = -1; known < accessors.size();) {
            known = accessors.size();
            for (Body body : bodies) {
                for (int i = 0; i < body.sequence().size(); i++) {
                    Member call = body.sequence().get(i);
                    if (ReachableCode.isLibrary(call.owner())
                            ? isRead.test(body, call)
                            : accessors.contains(call.name())) {
                        Optional<Member> next = body.sequence().stream().skip(i + 1L).filter(ThreadLocalReads::consumes)
                                .findFirst();
                        if (next.isEmpty()) {
                            accessors.add(body.name());
                        } else if (LOGGER.matcher(next.get().owner()).matches() && !isKept(body, i)) {
                            isLogged = true;
                        } else {
                            return false;
                        }
                    }
                }
            }
        }
        return isLogged;
    }

    /** Whether the result of a call may be used again after its first consumer. */
    private static boolean isKept(Body body, int call) {
        return IntStream.range(call, body.sequence().size())
                .takeWhile(i -> i == call || !consumes(body.sequence().get(i)))
                .anyMatch(body.reused()::contains);
    }

    private static boolean consumes(Member call) {
        return LOGGER.matcher(call.owner()).matches() || !call.owner().matches("(java\\.(lang|util|time)|kotlin)\\..*")
                && !(call.signature().contains("()") && !call.signature().endsWith(")V"));
    }
}
