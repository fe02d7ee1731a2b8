package driver;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.apache.seata.rm.tcc.api.LocalTCC;
import org.apache.seata.rm.tcc.api.TwoPhaseBusinessAction;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.mock.web.MockServletContext;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.request.MockMvcRequestBuilders;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.support.GenericWebApplicationContext;
import org.springframework.web.servlet.config.annotation.DelegatingWebMvcConfiguration;
import org.springframework.web.servlet.function.HandlerFilterFunction;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerResponse;

/** Methods that report their outcome by a code, which their callers ignore. */
@LocalTCC
public interface Declines {

    @TwoPhaseBusinessAction(name = "declines")
    Object reserve(Object result);

    default void commit(BusinessActionContext context) {
    }

    default void rollback(BusinessActionContext context) {
    }

    static Object envelope(String code) {
        return new HashMap<>(Map.of("code", code, "msg", "sold out"));
    }

    /** Takes the code. */
    static Object fromAction(ApplicationContext beans, String... code) {
        return beans.getBean(Declines.class).reserve(envelope(code[0]));
    }

    /** Takes the code and the statements. */
    static Object fromMethod(ApplicationContext beans, String... arguments) {
        return beans.getBean(Declarations.Bean.class).returning(() -> execute(beans, Stream.of(arguments).skip(1)),
                envelope(arguments[0]));
    }

    /** Takes the transport, the code and the statements. */
    static Object fromService(ApplicationContext beans, String... arguments) throws Exception {
        Callable<Object> handler = () -> {
            execute(beans, Stream.of(arguments).skip(2));
            return envelope(arguments[1]);
        };
        return switch (arguments[0]) {
            case "http" -> post(handler);
            case "router" -> route(handler, (request, next) -> next.handle(request));
            default -> callRpc(arguments[0], handler);
        };
    }

    /** Takes what the filter of a router does. It responds with a text, which is no envelope. */
    static Object fromRouterFilter(ApplicationContext beans, String... usage) throws Exception {
        return route(() -> {
            if (usage[0].equals("catches")) {
                throw new ArithmeticException("insufficient funds");
            }
            return ServerResponse.status(409).build();
        }, (request, next) -> {
            try {
                if (!usage[0].equals("skips")) {
                    next.handle(request);
                }
            } catch (ArithmeticException e) {
                return ServerResponse.ok().body(e.getMessage());
            }
            return ServerResponse.status(usage[0].equals("reports") ? 409 : 200).body("later");
        });
    }

    private static Object route(Callable<Object> handler, HandlerFilterFunction<ServerResponse, ServerResponse> filter)
            throws Exception {
        String xid = RootContext.unbind();
        GenericWebApplicationContext context = new GenericWebApplicationContext(new MockServletContext());
        new AnnotatedBeanDefinitionReader(context).register(DelegatingWebMvcConfiguration.class);
        context.registerBean(RouterFunction.class, () -> RouterFunctions.route().POST("/", request -> {
            RootContext.bind(xid);
            Object result = handler.call();
            return result instanceof ServerResponse response
                    ? response
                    : ServerResponse.ok().contentType(MediaType.APPLICATION_JSON).body(result);
        }).filter(filter).build());
        try (context) {
            context.refresh();
            return send(MockMvcBuilders.webAppContextSetup(context).build(), xid);
        }
    }

    static Object callRpc(String transport, Callable<Object> handler) throws ClassNotFoundException {
        if (transport.equals("injvm")) {
            return ReflectionTestUtils.invokeMethod(Class.forName("driver.rpc.DubboCalls"), "reportInProcess", handler);
        }
        return ReflectionTestUtils.invokeMethod(
                Class.forName(transport.equals("netty") ? "driver.rpc.GrpcCalls" : "driver.rpc.DubboCalls"), "report",
                handler);
    }

    private static Object post(Callable<Object> handler) throws Exception {
        String xid = RootContext.unbind();
        return send(MockMvcBuilders.standaloneSetup(new Controller(() -> {
            RootContext.bind(xid);
            return handler.call();
        })).build(), xid);
    }

    private static String send(MockMvc server, String xid) throws Exception {
        return server.perform(MockMvcRequestBuilders.post("/").header("TX_XID", xid).header("Holdfast-Seata-Xid", xid))
                .andReturn().getResponse().getContentAsString();
    }

    private static void execute(ApplicationContext beans, Stream<String> statements) {
        statements.forEach(new JdbcTemplate(beans.getBean(Databases.class).source("orders"))::execute);
    }

    @RestController
    final class Controller {

        private final Callable<Object> handler;

        Controller(Callable<Object> handler) {
            this.handler = handler;
        }

        @PostMapping(path = "/", produces = "application/json")
        public Object handle() throws Exception {
            return handler.call();
        }
    }

    class Bean implements Declines {

        public Bean(Journal journal) {
        }

        @Override
        public Object reserve(Object result) {
            return result;
        }
    }
}
