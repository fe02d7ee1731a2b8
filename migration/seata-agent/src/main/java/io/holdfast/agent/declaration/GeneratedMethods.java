package io.holdfast.agent.declaration;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.takesArgument;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks the annotations of clients, mappers and repositories, whose methods have no body. Those of Dubbo apply to its provider. */
final class GeneratedMethods {

    private GeneratedMethods() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(namedOneOf("feign.ReflectiveFeign$FeignInvocationHandler",
                        "feign.hystrix.HystrixInvocationHandler",
                        "org.springframework.cloud.openfeign.FeignCircuitBreakerInvocationHandler",
                        "com.alibaba.cloud.sentinel.feign.SentinelInvocationHandler",
                        "io.github.resilience4j.feign.DecoratorInvocationHandler",
                        "org.apache.ibatis.binding.MapperProxy",
                        "com.baomidou.mybatisplus.core.override.MybatisMapperProxy"),
                        named("invoke").and(takesArgument(1, Method.class)),
                        call -> check(call, (Method) call.argument(1))),
                Hook.on(namedOneOf(
                        "org.springframework.web.service.invoker.HttpServiceProxyFactory$HttpServiceMethodInterceptor",
                        "org.springframework.data.repository.core.support.QueryExecutorMethodInterceptor"),
                        named("invoke"), call -> check(call, (Method) Members.get(call.argument(0), "getMethod"))));
    }

    private static @Nullable Completion check(Call call, Method method) {
        if (Modifier.isAbstract(method.getModifiers())) {
            TransactionalBody.requireContext(call, method, Declaration.of(method.getDeclaringClass(), method));
        }
        return null;
    }
}
