package driver;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.apache.seata.saga.engine.expression.Expression;
import org.apache.seata.saga.engine.expression.spel.SpringELExpressionFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.context.ApplicationContext;

/** Evaluates one Input for concurrent instances, far more often than complete runs could. */
final class ConcurrentExpressions {

    private static final int THREADS = 4;
    private static final int EVALUATIONS = 500_000;

    private ConcurrentExpressions() {
    }

    static Object countForeignValues(ApplicationContext beans, String... none) {
        var constructor = BeanUtils.getResolvableConstructor(SpringELExpressionFactory.class);
        Expression input = BeanUtils
                .instantiateClass(constructor,
                        constructor.getParameterCount() == 0 ? new Object[0] : new Object[]{beans})
                .createExpression("[account]");
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            return IntStream.range(0, THREADS)
                    .mapToObj(
                            account -> CompletableFuture.supplyAsync(() -> countForeignValues(input, account), threads))
                    .toList().stream().mapToLong(CompletableFuture::join).sum();
        } finally {
            threads.shutdown();
        }
    }

    private static long countForeignValues(Expression input, Integer account) {
        Map<String, Object> variables = Map.of("account", account);
        return IntStream.range(0, EVALUATIONS).filter(i -> !account.equals(input.getValue(variables))).count();
    }
}
