package driver;

import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpServletResponse;
import org.springframework.context.ApplicationContext;
import org.springframework.http.ResponseEntity;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.test.web.servlet.request.MockMvcRequestBuilders;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.test.web.servlet.setup.StandaloneMockMvcBuilder;
import org.springframework.web.filter.CharacterEncodingFilter;
import org.springframework.web.servlet.HandlerInterceptor;

/** Services and filters between a step and the fence of its work. */
final class Gateways {

    private static final Set<String> ATTEMPTED = ConcurrentHashMap.newKeySet();

    private Gateways() {
    }

    /** The usage begins with {@code gateway}. */
    static boolean debit(String usage, String sagaId, String account, int amount, Callable<Object> debit)
            throws Exception {
        Callable<Object> debitCard = () -> FencedSagas.debitCard(sagaId, account, amount);
        if (usage.startsWith("gatewayRoute")) {
            boolean isFirst = ATTEMPTED.add(sagaId);
            boolean forwards = usage.equals("gatewayRouteKept") || isFirst == usage.equals("gatewayRouteToOwn");
            return SagaServices.post("/", () -> ResponseEntity.status(isFirst ? 504 : 200)
                    .body(forwards ? SagaServices.forward("/card", debitCard) : debit.call()));
        }
        if (usage.equals("gatewayTwice")) {
            return SagaServices.post("/first", () -> SagaServices.forwardToReplica(debit))
                    && SagaServices.post("/second", () -> SagaServices.forwardToReplica(debit));
        }
        Callable<String> next = () -> SagaServices.suspend(debit);
        if (usage.equals("gatewayWithoutAgent")) {
            return ReflectionTestUtils.invokeMethod(dubbo(), "callChainWithoutAgent", next) != null;
        }
        Callable<Object> fee = () -> SagaServices.suspend(() -> FencedSagas.debitCard(sagaId, account, 2));
        Callable<String> declining = () -> SagaServices.suspend(() -> {
            if (debit.call().equals(false)) {
                throw new ArithmeticException("declined");
            }
            return true;
        });
        return ReflectionTestUtils.invokeMethod(dubbo(), "callChain", fee, declining) != null;
    }

    /** Takes the header of a phase 2, and what answers its request instead of the handler. Returns the status. */
    static Object intercept(ApplicationContext beans, String... arguments) throws Exception {
        if (arguments[1].equals("dubbo")) {
            Callable<String> unused = () -> "done";
            return ReflectionTestUtils.invokeMethod(dubbo(), "callAsStep", "dubbo", "seata,provider,eraser", unused,
                    arguments[0]) + "";
        }
        StandaloneMockMvcBuilder server = MockMvcBuilders.standaloneSetup(new SagaServices.Controller());
        if (arguments[1].equals("filter")) {
            server.addFilters(new CharacterEncodingFilter("UTF-8"),
                    (request, response, chain) -> response.getWriter().print("busy"));
        } else {
            server.addInterceptors(new HandlerInterceptor() {
                @Override
                public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
                    return false;
                }
            });
        }
        return server.build().perform(MockMvcRequestBuilders.post("/").header("Holdfast-Saga-Step", arguments[0]))
                .andReturn().getResponse().getStatus();
    }

    private static Class<?> dubbo() throws ClassNotFoundException {
        return Class.forName("driver.rpc.DubboCalls");
    }
}
