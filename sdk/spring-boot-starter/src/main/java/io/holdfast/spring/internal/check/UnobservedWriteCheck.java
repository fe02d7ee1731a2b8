package io.holdfast.spring.internal.check;

import io.holdfast.client.internal.propagation.StrayWrite;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.IndependentCode;
import io.holdfast.spring.internal.analysis.IndirectCode;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.TransactionalMethods;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.jdbc.BodyWrites;
import io.holdfast.spring.internal.jdbc.GuardedTemplates;
import io.holdfast.spring.internal.jdbc.WritingFunctions;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.Library;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.lang.reflect.Method;
import java.sql.Statement;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.NativeDetector;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/** Check T13 for the writes that nothing observes at run time: those of plain JDBC and its utilities, and of templates that the code creates or that no field shows. */
final class UnobservedWriteCheck {

    private static final Pattern TEMPLATE = Pattern
            .compile(
                    "org\\.springframework\\.jdbc\\..*(Jdbc(Template|Operations|Insert|Call)(Operations)?|SqlUpdate|StoredProcedure)");
    private static final Pattern TEMPLATE_WRITE = Pattern.compile("update.*|batchUpdate|execute.*");
    private static final Pattern TEMPLATE_QUERY = Pattern.compile("query.*");
    private static final Pattern WRITE = Pattern.compile(
            "(?is)\\b(?:(?:insert|replace|merge)\\s++(?:ignore\\s++)?into|delete\\s++from|update\\s.*\\sset)\\s");
    private static final Pattern WRITING_QUERY = Pattern.compile(WRITE.pattern() + ".*\\breturning\\b");
    private static final Pattern QUERY = Pattern.compile("(?i)\\bselect\\s");
    private static final Pattern DRIVER_WRITE = Pattern
            .compile("java\\.sql\\.ResultSet\\.(insert|update|delete)Row|java\\.sql\\.[BC]lob\\.(set\\w++|truncate)"
                    + "|org\\.postgresql\\..*\\.(copyIn|writeToCopy|createLO|unlink|delete|truncate(64)?)|org\\.postgresql\\..*(CopyOutputStream|LargeObject)\\.write");
    /** A session of the application writes only in a transaction of its own. */
    private static final Pattern SESSION_WRITE = Pattern.compile("(jakarta\\.persistence|org\\.hibernate)\\..*\\."
            + "(commit|(in|from)(Stateless)?Transaction|(insert|update|upsert|delete)(Multiple)?)");
    private static final String JDBC_CLIENT = "org.springframework.jdbc.core.simple.JdbcClient";
    private static final Set<String> LENDS_CONNECTION = Set.of("doWork", "doReturningWork", "runWithConnection",
            "callWithConnection", "getConnection", "doGetConnection");

    private UnobservedWriteCheck() {
    }

    /**
     * @param code without {@link IndependentCode}
     * @param isTransactional whether the body runs in a read-write transaction of its own
     * @throws WrongSetupException for the first such write
     */
    static void verifyBody(ConfigurableListableBeanFactory beans, ReachableCode code, Method method, CodeRegion body,
            boolean isTransactional) {
        // That transaction observes its connection, but not while it is suspended.
        List<CodeRegion> unobserved = isTransactional
                && body.calls().stream().noneMatch(OwnConnectionCheck::mayOpenConnection)
                        ? body.calls().stream().filter(TransactionalMethods::suspends).map(code::regionOf).toList()
                        : List.of(body);
        unobserved.forEach(region -> region.calls().stream().filter(WritingCalls::isPlainJdbc).findFirst()
                .or(() -> unobservedWrite(beans, region)).ifPresent(write -> refuse(write, code, method)));
        // At run time, the statements of such a session cannot be told from those of the transaction.
        if (isTransactional && body.calls().stream().anyMatch(SecondConnectionCheck::opensSession)) {
            body.calls().stream()
                    .filter(call -> SESSION_WRITE.matcher(call.type().getName() + "." + call.methodName()).matches())
                    .findFirst()
                    .ifPresent(write -> refuse(write, code, method));
        }
        verifyIndirect(beans, IndirectCode.of(beans, body), isTransactional, new HashSet<>());
    }

    /** As {@link #verifyBody}. It accepts the callbacks of templates, which a request may never reach and which are checked if it does. */
    static void verifyHandler(ConfigurableListableBeanFactory beans, Object bean, Method handler) {
        verifyIndirect(beans, Stream.concat(Stream.of(new IndirectCode(AdviceChain.singletonTarget(bean), handler)),
                IndirectCode.adviceOf(bean, handler)), false, new HashSet<>());
    }

    private static void verifyIndirect(ConfigurableListableBeanFactory beans, Stream<IndirectCode> entries,
            boolean isTransactional, Set<Method> verified) {
        for (IndirectCode entry : entries.toList()) {
            Method method = entry.method();
            if (verified.add(method) && BodyWrites.areRefused(beans, ClassUtils.getUserClass(entry.bean()), method)) {
                guardTemplates(new ReachableCode(beans, entry.bean()).regionOf(method));
                ReachableCode code = IndependentCode.excludedFrom(beans, entry.bean());
                CodeRegion region = code.regionOf(method);
                if (!isTransactional || region.calls().stream().anyMatch(OwnConnectionCheck::mayOpenConnection)) {
                    unobservedWrite(beans, region).ifPresent(write -> refuse(write, code, method));
                }
                verifyIndirect(beans, IndirectCode.of(beans, region), isTransactional, verified);
            }
        }
    }

    private static void refuse(Call write, ReachableCode code, Method method) {
        if (!new IndependentCode(code, method).isUnknown()) {
            throw new WrongSetupException("[holdfast " + BodyWrites.CODE + "] " + write.path() + " writes with "
                    + WritingCalls.name(write) + " " + StrayWrite.IN_BODY.explanation() + ".",
                    "To allow writes in all transaction bodies:\n\n" + CheckSwitches.SETTING + "=" + BodyWrites.CODE);
        }
    }

    /** Guards the templates that the code holds, so that only their actual writes are refused. */
    static void guardTemplates(CodeRegion region) {
        if (Library.JDBC.isPresent() && !NativeDetector.inNativeImage()) {
            region.calls().forEach(call -> GuardedTemplates.guard(call.receiver()));
        }
    }

    static Optional<Call> unobservedWrite(ConfigurableListableBeanFactory beans, CodeRegion region) {
        boolean takesConnection = region.calls().stream()
                .anyMatch(call -> LENDS_CONNECTION.contains(call.methodName()));
        boolean readsResults = region.calls().stream().anyMatch(call -> isOfStatement(call, "getResultSet"))
                && !hasText(region, WRITE);
        boolean createsTemplate = region.created().anyMatch(TEMPLATE.asMatchPredicate())
                || region.calls().stream().anyMatch(
                        call -> call.type().getName().equals(JDBC_CLIENT) && call.methodName().equals("create"));
        // It may need the catalog of the database.
        Supplier<Boolean> hasWritingQuery = SingletonSupplier
                .of(() -> hasText(region, WRITING_QUERY) || callsWritingFunction(beans, region));
        // A write without a known receiver explains the refusal better than one through a bean.
        return region.calls().stream().sorted(Comparator.comparing(call -> call.receiver() != null))
                .filter(call -> WritingCalls.isOfJdbcHelper(call) || isDriverWrite(call) || takesConnection
                        && (WritingCalls.isPlainJdbc(call)
                                || isOfStatement(call, "execute") && !readsResults)
                        || (createsTemplate || call.receiver() == null) && isOfTemplate(call, TEMPLATE_WRITE)
                        || createsTemplate && call.type().getName().startsWith(JDBC_CLIENT)
                                && WritingCalls.includes(call)
                        || (takesConnection && (isOfStatement(call, "executeQuery") || isOfStatement(call, "execute"))
                                || (createsTemplate || call.receiver() == null) && isOfTemplate(call, TEMPLATE_QUERY)
                                || createsTemplate && call.type().getName().startsWith(JDBC_CLIENT)
                                        && call.methodName().equals("query"))
                                && hasWritingQuery.get())
                .findFirst();
    }

    private static boolean callsWritingFunction(ConfigurableListableBeanFactory beans, CodeRegion region) {
        List<String> queries = texts(region).filter(QUERY.asPredicate()).toList();
        return Library.JDBC.isPresent() && !queries.isEmpty() && beans.getBeanProvider(DataSource.class).stream()
                .anyMatch(database -> WritingFunctions.areCalledByAny(queries, database));
    }

    private static Stream<String> texts(CodeRegion region) {
        return region.bodies().stream().flatMap(body -> body.texts().stream());
    }

    private static boolean hasText(CodeRegion region, Pattern sql) {
        return texts(region).anyMatch(sql.asPredicate());
    }

    private static boolean isDriverWrite(Call call) {
        return DRIVER_WRITE.matcher(call.type().getName() + "." + call.methodName()).matches();
    }

    private static boolean isOfTemplate(Call call, Pattern methods) {
        return TEMPLATE.matcher(call.type().getName()).matches() && methods.matcher(call.methodName()).matches();
    }

    private static boolean isOfStatement(Call call, String method) {
        return Statement.class.isAssignableFrom(call.type()) && call.methodName().equals(method);
    }
}
