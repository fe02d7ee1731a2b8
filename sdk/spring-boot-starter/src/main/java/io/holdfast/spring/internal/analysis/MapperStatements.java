package io.holdfast.spring.internal.analysis;

import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.jdbc.SqlText;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.mapping.ParameterMapping;
import org.apache.ibatis.mapping.SqlCommandType;
import org.apache.ibatis.mapping.SqlSource;
import org.apache.ibatis.scripting.xmltags.SqlNode;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSession;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.util.ReflectionUtils;

/** Looks up the statement of a mapper's method, which may be in an XML file. Loaded only if MyBatis is present. */
final class MapperStatements {

    private static final Pattern CLASS_REFERENCE = Pattern.compile("@([\\w.$]++)@|typeHandler\\s*+=\\s*+([\\w.$]++)");
    private static final int MAX_DEPTH = 40;

    private MapperStatements() {
    }

    static boolean writes(Call call) {
        return statementsOf(call).anyMatch(
                statement -> statement.getSqlCommandType() != SqlCommandType.SELECT || returnsChangedRows(statement));
    }

    /** The classes whose code builds the SQL of a call: its provider, its type handlers, and those that its expressions name. */
    static Stream<String> classesOf(Call call) {
        return statementsOf(call).flatMap(statement -> classesIn(statement.getSqlSource(), MAX_DEPTH));
    }

    private static Stream<String> classesIn(@Nullable Object node, int depth) {
        if (node instanceof String text) {
            return CLASS_REFERENCE.matcher(text).results()
                    .map(found -> Objects.requireNonNullElse(found.group(1), found.group(2)));
        }
        if (node instanceof ParameterMapping parameter) {
            return Stream.ofNullable(parameter.getTypeHandler()).map(handler -> handler.getClass().getName());
        }
        if (node instanceof Method provider) {
            return Stream.of(provider.getDeclaringClass().getName());
        }
        List<@Nullable Object> parts = new ArrayList<>();
        if (node instanceof Collection<?> nodes) {
            parts.addAll(nodes);
        } else if (node instanceof SqlSource || node instanceof SqlNode) {
            ReflectionUtils.doWithFields(node.getClass(), field -> parts.add(field.get(node)), Field::trySetAccessible);
        }
        return depth == 0 ? Stream.empty() : parts.stream().flatMap(part -> classesIn(part, depth - 1));
    }

    /** All that are registered, because MyBatis selects one by the type of a value. */
    static Stream<Class<?>> typeHandlersOf(Call call) {
        return statementsOf(call)
                .flatMap(statement -> statement.getConfiguration().getTypeHandlerRegistry().getTypeHandlers().stream())
                .map(Object::getClass);
    }

    static Stream<DataSource> databasesOf(Call call) {
        return statementsOf(call).map(statement -> statement.getConfiguration().getEnvironment().getDataSource());
    }

    /** The plugins through which the statement of a call passes. */
    static Stream<Object> pluginsOf(Call call) {
        return statementsOf(call).flatMap(statement -> statement.getConfiguration().getInterceptors().stream());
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
