package io.holdfast.spring.internal.check;

import io.holdfast.api.Cancel;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.RemoteClients;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import java.lang.reflect.Method;
import java.util.List;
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
            "(decrement|add|update|accumulate)AndGet|getAnd(Decrement|Add|Update)|decrement|remove.*|merge|compute.*|release");
    private static final Pattern RESERVES_IN_MEMORY = Pattern
            .compile("decrement.*|getAndDecrement|(try)?[aA]cquire|remove.*|poll");

    private CancelEffects() {
    }

    public static boolean exceedRollback(ParticipantDefinition definition, Object participant, Method attempt) {
        ReachableCode code = new ReachableCode(definition.beans(), participant);
        try {
            List<Call> ofTry = code.from(attempt);
            return definition.operations().stream().filter(operation -> operation.isAnnotationPresent(Cancel.class))
                    .flatMap(cancel -> code.from(cancel).stream())
                    .anyMatch(call -> RemoteClients.clientOf(call) != null || OwnConnectionCheck.mayOpenConnection(call)
                            || definition.database() != null && writesToOwnPool(definition, call)
                            || ofTry.stream().anyMatch(earlier -> revertsInMemory(call, earlier)));
        } catch (LinkageError | TypeNotPresentException reportedByCollaboratorCheck) {
            return false;
        }
    }

    /** The fence closes only the data sources that are beans. */
    private static boolean writesToOwnPool(ParticipantDefinition definition, Call call) {
        Object template = call.receiver() instanceof NamedParameterJdbcOperations named
                ? named.getJdbcOperations()
                : call.receiver();
        if (!(template instanceof JdbcTemplate jdbc) || !WritingCalls.includes(call)) {
            return false;
        }
        List<DataSource> known = definition.beans().getBeanProvider(DataSource.class).stream().toList();
        DataSource source = jdbc.getDataSource();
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
                        || RESERVES_IN_MEMORY.matcher(ofTry.methodName()).matches());
    }
}
