package driver.http;

import com.alibaba.cloud.circuitbreaker.sentinel.SentinelCircuitBreaker;
import com.alibaba.cloud.sentinel.annotation.SentinelRestTemplate;
import com.alibaba.cloud.sentinel.custom.SentinelProtectInterceptor;
import com.alibaba.csp.sentinel.annotation.SentinelResource;
import com.alibaba.csp.sentinel.annotation.aspectj.SentinelResourceAspect;
import com.alibaba.csp.sentinel.slots.block.BlockException;
import com.alibaba.csp.sentinel.slots.block.flow.FlowRule;
import com.alibaba.csp.sentinel.slots.block.flow.FlowRuleManager;
import feign.Feign;
import feign.RequestLine;
import io.github.resilience4j.core.CallableUtils;
import io.github.resilience4j.core.CheckedFunctionUtils;
import io.github.resilience4j.core.CompletionStageUtils;
import io.github.resilience4j.core.SupplierUtils;
import io.github.resilience4j.core.VavrCheckedFunctionUtils;
import io.github.resilience4j.feign.FeignDecorators;
import io.github.resilience4j.feign.Resilience4jFeign;
import io.github.resilience4j.spring6.fallback.DefaultFallbackDecorator;
import io.github.resilience4j.spring6.fallback.FallbackMethod;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.aop.aspectj.annotation.AspectJProxyFactory;
import org.springframework.cloud.openfeign.FallbackFactory;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.retry.support.RetryTemplate;
import org.springframework.web.client.RestTemplate;

/** Fails before any request is sent. The fallback of a library then returns a result, or throws. */
public class Fallbacks {

    public interface Stock {
        @RequestLine("POST")
        String reserve();
    }

    public class Reserve implements Stock {
        @Override
        public String reserve() {
            return recover(null);
        }
    }

    private final boolean rethrows;

    Fallbacks(boolean rethrows) {
        this.rethrows = rethrows;
    }

    void runWith(String library, String url) throws Throwable {
        FlowRuleManager.loadRules(List.of(new FlowRule("closed").setCount(0),
                new FlowRule("POST:" + url.replaceFirst("/$", "")).setCount(0)));
        AspectJProxyFactory aspects = new AspectJProxyFactory(this);
        aspects.addAspect(new SentinelResourceAspect());
        Fallbacks guarded = aspects.getProxy();
        switch (library) {
            case "resilience" -> new DefaultFallbackDecorator().decorate(
                    FallbackMethod.create("recover", getClass().getMethod("fail"), new Object[0], this, this),
                    this::fail).get();
            case "supplier" -> SupplierUtils.recover(this::fail, this::recover).get();
            case "callable" ->
                CallableUtils.<String, String>andThen(this::fail, (result, failure) -> recover(failure)).call();
            case "checked" -> CheckedFunctionUtils.recover(this::fail, this::recover).get();
            case "vavr" -> VavrCheckedFunctionUtils.recover(this::fail, this::recover).apply();
            case "stage" -> CompletionStageUtils
                    .recover(CompletableFuture.completedFuture("").thenApply(ignored -> fail()), this::recover)
                    .toCompletableFuture().join();
            case "decoratedFeign" -> Feign.builder().client((request, options) -> {
                throw new IllegalStateException("open circuit");
            }).addCapability(Resilience4jFeign.capability(
                    FeignDecorators.builder().withFallback(new Reserve()).build())).target(Stock.class, url).reserve();
            case "springRetry" -> new RetryTemplate().execute(context -> fail(),
                    context -> recover(context.getLastThrowable()));
            case "circuitBreaker" -> new SentinelCircuitBreaker("closed").run(() -> "sent", this::recover);
            case "sentinelFallback" -> guarded.fail();
            case "sentinelBlock" -> guarded.limit();
            case "sentinelRestTemplate" -> {
                RestTemplate template = new RestTemplate();
                template.getInterceptors().add(new SentinelProtectInterceptor(
                        AnnotationUtils.synthesizeAnnotation(SentinelRestTemplate.class), template));
                template.postForObject(url, "body", String.class);
            }
            case "feign" -> new FallbackFactory.Default<>(this).create(new IllegalStateException("open circuit"));
            default -> throw new IllegalArgumentException("unknown library " + library);
        }
    }

    @SentinelResource(value = "open", fallback = "recover")
    public String fail() {
        throw new IllegalStateException("no instance is available");
    }

    @SentinelResource(value = "closed", blockHandler = "decline")
    public String limit() {
        return "sent";
    }

    public String recover(Throwable failure) {
        if (rethrows) {
            throw new IllegalStateException("declined by the fallback", failure);
        }
        return "replaced";
    }

    public String decline(BlockException failure) {
        return recover(failure);
    }
}
