package io.holdfast.spring.internal.analysis;

import java.util.List;
import org.springframework.aop.Advisor;
import org.springframework.aop.aspectj.AbstractAspectJAdvice;

/** The kinds of advice that need special treatment on a participant. They are recognized by class name, because their libraries are optional. */
public enum AdviceKind {

    /** Gives AspectJ advice access to the invocation. */
    EXPOSURE("org.springframework.aop.interceptor.ExposeInvocationInterceptor"),
    /** Resolves the target of a scoped proxy. */
    SCOPE("org.springframework.aop.scope.ScopedProxyFactoryBean"),
    SECURITY("org.springframework.security.", "org.apache.shiro.", "cn.dev33.satoken."),
    VALIDATION("org.springframework.validation.beanvalidation.MethodValidationInterceptor"),
    /** Retries, circuit breakers and limiters. */
    RESILIENCE("org.springframework.retry.", "org.springframework.resilience.", "io.github.resilience4j.",
            "org.springframework.aop.interceptor.ConcurrencyThrottleInterceptor"),
    /** Commits connections by itself, unknown to Spring's transaction managers. */
    FOREIGN_TRANSACTION("com.baomidou.dynamic.datasource.aop.DynamicLocalTransactionInterceptor"),
    DATA_SOURCE("com.baomidou.dynamic.datasource.aop.DynamicDataSourceAnnotationInterceptor"),
    TRANSACTION("org.springframework.transaction.interceptor.TransactionInterceptor"),
    ASYNC("org.springframework.aop.interceptor.AsyncExecutionInterceptor"),
    CACHE("org.springframework.cache.interceptor.CacheInterceptor"),
    OTHER;

    private final List<String> prefixes;

    AdviceKind(String... prefixes) {
        this.prefixes = List.of(prefixes);
    }

    public static AdviceKind of(Advisor advisor) {
        for (Class<?> type = implementation(advisor); type != null; type = type.getSuperclass()) {
            for (AdviceKind kind : values()) {
                if (kind.prefixes.stream().anyMatch(type.getName()::startsWith)) {
                    return kind;
                }
            }
        }
        return OTHER;
    }

    /** The class of the aspect or interceptor. */
    public static Class<?> implementation(Advisor advisor) {
        return advisor.getAdvice() instanceof AbstractAspectJAdvice aspect
                ? aspect.getAspectJAdviceMethod().getDeclaringClass()
                : advisor.getAdvice().getClass();
    }
}
