package io.holdfast.spring.internal.analysis;

import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.jdbc.SqlText;
import java.lang.reflect.Proxy;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.mapping.SqlCommandType;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSession;
import org.springframework.beans.DirectFieldAccessor;

/** Looks up the statement of a mapper's method, which may be in an XML file. Loaded only if MyBatis is present. */
final class MapperStatements {

    private MapperStatements() {
    }

    static boolean writes(Call call) {
        return statementsOf(call).anyMatch(
                statement -> statement.getSqlCommandType() != SqlCommandType.SELECT || returnsChangedRows(statement));
    }

    /** As {@code update ... returning} does. */
    private static boolean returnsChangedRows(MappedStatement query) {
        try {
            String sql = query.getBoundSql(null).getSql();
            return sql.toLowerCase(Locale.ROOT).contains("returning") && SqlText.mayChangeData(sql);
        } catch (RuntimeException needsParameters) {
            return false;
        }
    }

    private static Stream<MappedStatement> statementsOf(Call call) {
        DirectFieldAccessor handler = new DirectFieldAccessor(
                Proxy.getInvocationHandler(AdviceChain.singletonTarget(Objects.requireNonNull(call.receiver()))));
        if (!handler.isReadableProperty("sqlSession")
                || !(handler.getPropertyValue("sqlSession") instanceof SqlSession session)) {
            return Stream.empty();
        }
        Configuration configuration = session.getConfiguration();
        return Supertypes.of(call.type()).map(type -> type.getName() + "." + call.methodName())
                .filter(id -> configuration.hasStatement(id, false))
                .map(id -> configuration.getMappedStatement(id, false));
    }
}
