package io.holdfast.spring.internal.check;

import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.Handoff;
import io.holdfast.spring.internal.analysis.IndirectCode;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.Supertypes;
import io.holdfast.spring.internal.analysis.TransactionalMethods;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import java.lang.reflect.Method;
import java.sql.DriverManager;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.incrementer.MySQLMaxValueIncrementer;
import org.springframework.scheduling.annotation.Async;

/** Check P10 for a Try whose caller holds a connection: finds where it takes another one, which nothing observes at run time. */
public final class SecondConnectionCheck {

    /** @param reason completes "needs a second connection, because" */
    public record Use(DataSource database, String reason) {}

    private static final String FACTORY = "jakarta.persistence.EntityManagerFactory";
    private static final Pattern OPENS_SESSION = Pattern
            .compile(
                    "createEntityManager\\(.*|open(Stateless)?Session\\(\\).*|(in|from)(Stateless)?(Session|Transaction)\\(.*");

    private final ParticipantDefinition definition;
    private final ReachableCode code;

    private SecondConnectionCheck(ParticipantDefinition definition, Object participant) {
        this.definition = definition;
        code = new ReachableCode(definition.beans(), participant);
    }

    public static List<Use> find(ParticipantDefinition definition, Object participant, Method operation) {
        return CheckSwitches.isOn(definition.beans(), OwnConnectionCheck.CODE)
                ? new SecondConnectionCheck(definition, participant).usesOf(operation)
                : List.of();
    }

    /** Whether any operation may take a connection of this database beside that of its fence, including for a separate transaction. */
    public static boolean findsAny(ParticipantDefinition definition, Object participant, DataSource database) {
        SecondConnectionCheck check = new SecondConnectionCheck(definition, participant);
        return definition.operations().stream().anyMatch(operation -> check.leavesTransaction(operation)
                || check.usesOf(operation).stream().map(Use::database).anyMatch(database::equals));
    }

    private boolean leavesTransaction(Method operation) {
        try {
            return code.regionOf(operation).calls().stream().anyMatch(TransactionalMethods::leavesTransaction);
        } catch (LinkageError | TypeNotPresentException reportedByCollaboratorCheck) {
            return false;
        }
    }

    private List<Use> usesOf(Method operation) {
        try {
            CodeRegion region = code.regionOf(operation);
            boolean waits = Handoff.waits(region.bodies());
            return Stream
                    .concat(Stream.concat(
                            region.calls().stream().flatMap(call -> usesOf(call, waits)),
                            waits ? usesOfListeners(region) : Stream.empty()),
                            AwaitedTask.of(code, operation).stream().flatMap(task -> queries(task.calls(),
                                    task.path() + " waits for " + task.handoff().description()
                                            + " that uses the database")))
                    .toList();
        } catch (LinkageError | TypeNotPresentException reportedByCollaboratorCheck) {
            return List.of();
        }
    }

    /** An event can carry the future that its publisher waits for. */
    private Stream<Use> usesOfListeners(CodeRegion region) {
        return IndirectCode.asyncListenersOf(definition.beans(), region).flatMap(listener -> queries(
                new ReachableCode(definition.beans(), listener.bean()).from(listener.method()),
                "it may wait for the @Async listener " + listener.method().getDeclaringClass().getSimpleName() + "."
                        + listener.method().getName()));
    }

    /** @param waits whether the Try waits for any future */
    private Stream<Use> usesOf(Call call, boolean waits) {
        if (OwnConnectionCheck.mayOpenConnection(call) && call.type() != DriverManager.class) {
            return databaseOf(call).stream()
                    .filter(database -> !OwnConnectionCheck.joinsTransaction(database.getClass()))
                    .map(database -> new Use(database, call.path() + " calls DataSource.getConnection"));
        }
        if (waits && !call.signature().endsWith(")V") && WritingCalls.annotations(call).contains(Async.class)) {
            return queries(code.regionOf(call).calls(),
                    call.path() + " waits for the @Async method " + WritingCalls.name(call));
        }
        if (opensSession(call)) {
            return databaseOf(call).stream()
                    .map(database -> new Use(database, call.path() + " opens its own JPA session"));
        }
        if (call.receiver() instanceof MySQLMaxValueIncrementer ids && call.methodName().startsWith("next")
                && Boolean.TRUE.equals(new DirectFieldAccessor(ids).getPropertyValue("useNewConnection"))) {
            return Stream.of(new Use(ids.getDataSource(), call.path() + " uses an incrementer with useNewConnection"));
        }
        return Stream.empty();
    }

    static boolean opensSession(Call call) {
        return OPENS_SESSION.matcher(call.signature()).matches()
                && Supertypes.of(call.type()).map(Class::getName).anyMatch(FACTORY::equals);
    }

    private Stream<Use> queries(List<Call> calls, String reason) {
        return calls.stream().filter(call -> WritingCalls.isAnyQuery(call) || WritingCalls.includes(call))
                .flatMap(call -> databaseOf(call).stream()).map(database -> new Use(database, reason));
    }

    /** Only a template tells which of several data sources it uses. */
    private Optional<DataSource> databaseOf(Call call) {
        if (call.receiver() instanceof DataSource database) {
            return Optional.of(database);
        }
        if (call.receiver() instanceof JdbcTemplate template) {
            return Optional.ofNullable(template.getDataSource());
        }
        List<DataSource> all = definition.beans().getBeanProvider(DataSource.class).stream().toList();
        return all.size() == 1 ? Optional.of(all.get(0)) : Optional.empty();
    }
}
