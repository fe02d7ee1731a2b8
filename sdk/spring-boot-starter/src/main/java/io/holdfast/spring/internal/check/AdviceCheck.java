package io.holdfast.spring.internal.check;

import io.holdfast.spring.internal.analysis.AdviceChain.Link;
import io.holdfast.spring.internal.analysis.AdviceKind;
import io.holdfast.spring.internal.analysis.MethodSecurity;
import io.holdfast.spring.internal.settings.FenceStyle;
import io.holdfast.spring.internal.settings.ParticipantDefinition;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;

/** Refuses advice and annotations that cannot work on an operation. */
public final class AdviceCheck {

    /** Annotations whose infrastructure invokes the method directly. */
    private static final Pattern TRIGGERS = Pattern
            .compile("Scheduled|Schedules|XxlJob|(Kafka|Rabbit|Jms|Sqs|Pulsar)(Listeners?|Handler)");

    private AdviceCheck() {
    }

    /** @throws WrongSetupException for the first such advice */
    public static void verify(ParticipantDefinition definition, Class<?> type, Method operation, List<Link> links) {
        Method method = ParticipantDefinition.implementation(operation, type);
        for (MergedAnnotation<?> annotation : MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY)) {
            String name = annotation.getType().getSimpleName();
            if (TRIGGERS.matcher(name).matches()) {
                throw definition.refusal(type, method, "has @" + name + ", which would invoke it without its fence.",
                        "Move @" + name + " to a method that calls the branch in a global transaction.");
            }
        }
        for (Link link : links) {
            if (link.kind() == AdviceKind.ASYNC) {
                throw definition.refusal(type, method, "is @Async, so it would respond before its work is done.",
                        "Remove @Async from the operation.");
            }
            if (link.advisor().getAdvice() instanceof CacheInterceptor cache && isCacheable(cache, method, type)) {
                throw definition.refusal(type, method, "is @Cacheable, so a cached result would skip its work.",
                        "Remove @Cacheable from the operation. The fence already skips duplicate calls.");
            }
            if (link.kind() == AdviceKind.FOREIGN_TRANSACTION && definition.style() == FenceStyle.TRANSACTION) {
                throw definition.refusal(type, method, "is @DSTransactional, which commits separately from the fence.",
                        "Remove it, and write one branch for each database.");
            }
            if (link.kind() == AdviceKind.SECURITY && ParticipantDefinition.isAction(operation)
                    && !MethodSecurity.permitsAll(method, type)) {
                throw definition.refusal(type, method,
                        "has method security, but the coordinator calls an action without a user.",
                        "Secure the method that starts the Saga or sends the message, and remove the annotation here"
                                + " or override it with @PreAuthorize(\"permitAll()\").");
            }
        }
    }

    private static boolean isCacheable(CacheInterceptor cache, Method method, Class<?> type) {
        CacheOperationSource source = cache.getCacheOperationSource();
        Collection<CacheOperation> operations = source == null ? null : source.getCacheOperations(method, type);
        return operations != null && operations.stream().anyMatch(CacheableOperation.class::isInstance);
    }
}
