package io.holdfast.spring;

import io.holdfast.spring.internal.settings.ConditionalOnFeature;
import io.holdfast.spring.internal.settings.Feature;
import io.holdfast.spring.internal.web.TransactionProblems;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;

/**
 * Auto-configuration that maps Holdfast's exceptions to RFC 9457 problem details, unless an {@code @ExceptionHandler} of the application
 * handles them. To enable it:
 *
 * <pre>{@code
 * holdfast.problemdetails.enabled=true
 * }</pre>
 */
@AutoConfiguration
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnWebApplication
@ConditionalOnFeature(Feature.PROBLEM_DETAILS)
public class ProblemDetailsAutoConfiguration {

    @Bean
    TransactionProblems holdfastProblemDetails() {
        return new TransactionProblems();
    }
}
