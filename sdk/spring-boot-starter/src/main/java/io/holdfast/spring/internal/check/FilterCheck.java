package io.holdfast.spring.internal.check;

import io.holdfast.client.internal.propagation.StrayWrite;
import io.holdfast.spring.internal.analysis.AdviceChain;
import io.holdfast.spring.internal.analysis.CodeRegion;
import io.holdfast.spring.internal.analysis.IndependentCode;
import io.holdfast.spring.internal.analysis.ReachableCode;
import io.holdfast.spring.internal.analysis.ReachableCode.Call;
import io.holdfast.spring.internal.analysis.WritingCalls;
import io.holdfast.spring.internal.jdbc.BodyWrites;
import jakarta.servlet.Filter;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.boot.web.servlet.ServletContextInitializerBeans;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Check T13 for the servlet filters of the application whose writes nothing observes: all writes before a request joins, and plain JDBC afterwards. An idempotency
 * filter, for example, would remember the success of a request whose branches are cancelled. Thread-safe.
 */
public final class FilterCheck {

    private static final Logger LOG = LoggerFactory.getLogger(FilterCheck.class);

    /** @param patterns empty for all requests */
    private record WritingFilter(List<String> patterns, String problem) {

        boolean handles(String path) {
            return patterns.isEmpty() || patterns.stream().anyMatch(pattern -> pattern.equals(path)
                    || pattern.endsWith("/*") && (path + "/").startsWith(pattern.substring(0, pattern.length() - 1))
                    || pattern.startsWith("*.") && path.endsWith(pattern.substring(1)));
        }
    }

    private final ConfigurableListableBeanFactory beans;
    private final SingletonSupplier<List<WritingFilter>> filters;

    public FilterCheck(ConfigurableListableBeanFactory beans, Filter joining) {
        this.beans = beans;
        this.filters = SingletonSupplier.of(() -> writingAround(joining));
    }

    /**
     * @param path within the servlet context
     * @throws IllegalStateException if such a filter has handled the request
     */
    public void verify(String path) {
        filters.obtain().stream().filter(filter -> filter.handles(path)).findFirst().map(WritingFilter::problem)
                .ifPresent(StrayWrite.IN_BODY::refuse);
    }

    private List<WritingFilter> writingAround(Filter joining) {
        List<WritingFilter> found = new ArrayList<>();
        boolean hasJoined = false;
        for (Object initializer : new ServletContextInitializerBeans(beans)) {
            if (initializer instanceof FilterRegistrationBean<?> registration && registration.isEnabled()) {
                if (joining.equals(registration.getFilter())) {
                    hasJoined = true;
                    continue;
                }
                problemOf(AdviceChain.singletonTarget(registration.getFilter()), hasJoined).ifPresent(
                        problem -> found.add(new WritingFilter(List.copyOf(registration.getUrlPatterns()), problem)));
            }
        }
        return hasJoined ? found : List.of();
    }

    private Optional<String> problemOf(Object filter, boolean hasJoined) {
        Class<?> type = ClassUtils.getUserClass(filter);
        try {
            return Stream.of(ReflectionUtils.getUniqueDeclaredMethods(type))
                    .filter(method -> ReachableCode.isApplication(method.getDeclaringClass())
                            && BodyWrites.areRefused(beans, type, method) && handlesRequests(method))
                    .flatMap(method -> dependentWrite(IndependentCode.excludedFrom(beans, filter), method, hasJoined)
                            .stream())
                    .findFirst()
                    .map(write -> "[holdfast " + BodyWrites.CODE + "] the servlet filter " + type.getName()
                            + " calls " + WritingCalls.name(write) + " around a joined request: the write would"
                            + " persist if the transaction is cancelled. Move it into a branch, or use"
                            + " TransactionContext.independently if this is intended");
        } catch (LinkageError | TypeNotPresentException | IllegalStateException e) {
            LOG.debug("Filter {} cannot be checked, because it refers to missing classes", type, e);
            return Optional.empty();
        }
    }

    /** Including the callbacks of Spring's {@code AbstractRequestLoggingFilter}. */
    private static boolean handlesRequests(Method method) {
        return method.getName().matches("doFilter.*|(before|after)Request");
    }

    private Optional<Call> dependentWrite(ReachableCode code, Method method, boolean hasJoined) {
        CodeRegion region = code.regionOf(method);
        return (hasJoined
                ? UnobservedWriteCheck.unobservedWrite(beans, region)
                : region.calls().stream().filter(WritingCalls::includes).findFirst())
                .filter(write -> !new IndependentCode(code, method).isUnknown());
    }
}
