package io.holdfast.spring.internal.check;

import io.holdfast.api.Cancel;
import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.RemoteClients;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcOperations;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Finds a Cancel that reverts more than a rollback of its Try would. It is skipped after the rollback of a transactional caller. */
public final class CancelEffects {

    /** A call that only appends or counts upwards keeps a log or a metric. */
    private static final Pattern REVERTS_IN_MEMORY = Pattern.compile(
            "(decrement|add|update|accumulate)AndGet|getAnd(Decrement|Add|Update)|decrement|remove.*|merge|compute.*|release|put.*|set|replace.*|compareAndSet|getAndSet");
    private static final Pattern RESERVES_IN_MEMORY = Pattern
            .compile("decrement.*|getAndDecrement|(try)?[aA]cquire|remove.*|poll");

    private static final Pattern TAKES = Pattern
            .compile("(put|add|set|write|create|copy|move|schedule|register|(try)?([aA]cquire|[lL]ock|[cC]onsume)).*");
    private static final Pattern RETURNS = Pattern
            .compile("(evict|invalidate|remove|delete|move|release|unlock|cancel|unschedule|unregister|addTokens).*");
    /** Their objects are mostly local variables, or belong to the transaction or the thread. */
    private static final Pattern WITHOUT_SHARED_STATE = Pattern.compile(
            "(java\\.(util|lang|sql)|kotlin|jakarta\\.persistence|com\\.(baomidou|fasterxml|querydsl|google\\.common\\.collect)"
                    + "|tools\\.jackson|org\\.(slf4j|hibernate|jooq|mybatis|apache\\.(ibatis|logging|commons)|springframework\\.(jdbc|data|transaction)))\\..*");

    private CancelEffects() {
    }

    public static boolean exceedRollback(ParticipantDefinition definition, Object participant, Method attempt) {
        ReachableCode code = new ReachableCode(definition.beans(), participant);
        try {
            CodeRegion ofTry = code.regionOf(attempt);
            return definition.operations().stream().filter(operation -> operation.isAnnotationPresent(Cancel.class))
                    .map(code::regionOf)
                    .anyMatch(cancel -> !Collections.disjoint(stateOf(cancel, code), stateOf(ofTry, code))
                            || cancel.calls().stream().anyMatch(call -> RemoteClients.clientOf(call) != null
                                    || OwnConnectionCheck.mayOpenConnection(call)
                                    || definition.database() != null && writesToOwnPool(definition, call)
                                    || ofTry.calls().stream().anyMatch(earlier -> revertsInMemory(call, earlier)
                                            || revertsInLibrary(call, earlier))));
        } catch (LinkageError | TypeNotPresentException reportedByCollaboratorCheck) {
            return false;
        }
    }

    /** The fields of beans and classes that it assigns, other than those that a getter fills on first use. */
    private static List<Field> stateOf(CodeRegion region, ReachableCode code) {
        return region.bodies().stream().filter(body -> !body.name().startsWith("get"))
                .flatMap(body -> body.assigned().stream()).flatMap(member -> code.field(member).stream())
                .filter(field -> Modifier.isStatic(field.getModifiers()) || code.isBeanType(field.getDeclaringClass()))
                .toList();
    }

    /** The fence closes only the data sources that are beans. */
    private static boolean writesToOwnPool(ParticipantDefinition definition, Call call) {
        Object template = call.receiver() instanceof NamedParameterJdbcOperations named
                ? named.getJdbcOperations()
                : call.receiver();
        DataSource source = template instanceof JdbcTemplate jdbc
                ? jdbc.getDataSource()
                : WritingCalls.databaseOfMapper(call);
        if (source == null || !WritingCalls.includes(call)) {
            return false;
        }
        List<DataSource> known = definition.beans().getBeanProvider(DataSource.class).stream().toList();

        while (source != null && !known.contains(source) && !Objects.equals(source, definition.database())) {
            if (!(source instanceof DelegatingDataSource wrapper)) {
                return !OwnConnectionCheck.joinsTransaction(source.getClass());
            }
            source = wrapper.getTargetDataSource();
        }
        return false;
    }

    @SuppressWarnings("ReferenceEquality") // the same field
    private static boolean revertsInMemory(Call ofCancel, Call ofTry) {
        return ofCancel.receiver() != null && ofCancel.receiver() == ofTry.receiver()
                && ofCancel.type().getName().startsWith("java.util.")
                && (REVERTS_IN_MEMORY.matcher(ofCancel.methodName()).matches()
                        || ofCancel.type().getName().endsWith("Adder") && ofCancel.methodName().equals("add")
                        || RESERVES_IN_MEMORY.matcher(ofTry.methodName()).matches());
    }

    /** As a cache, a scheduler or the file system needs it. */
    private static boolean revertsInLibrary(Call ofCancel, Call ofTry) {
        String type = ofCancel.type().getName();
        return ofCancel.type() == ofTry.type()
                && (ReachableCode.isLibrary(type) || type.toLowerCase(Locale.ROOT).contains("cache"))
                && !WITHOUT_SHARED_STATE.matcher(type).matches() && !WritingCalls.includes(ofCancel)
                && TAKES.matcher(ofTry.methodName()).matches() && RETURNS.matcher(ofCancel.methodName()).matches();
    }
}
