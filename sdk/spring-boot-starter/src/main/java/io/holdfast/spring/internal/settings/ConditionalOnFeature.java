package io.holdfast.spring.internal.settings;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches by the state of a feature. Unlike {@code @ConditionalOnProperty}, it refuses a misspelled value. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Conditional(ConditionalOnFeature.Matcher.class)
public @interface ConditionalOnFeature {

    Feature value();

    boolean on() default true;

    /** Evaluates the annotation. */
    final class Matcher implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            ConditionalOnFeature required = metadata.getAnnotations().get(ConditionalOnFeature.class).synthesize();
            return required.value().isOn(context.getEnvironment()) == required.on();
        }
    }
}
