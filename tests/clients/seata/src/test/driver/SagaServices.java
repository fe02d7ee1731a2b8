package driver;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import javax.servlet.DispatcherType;
import javax.servlet.http.HttpServlet;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpServletResponse;
import org.apache.seata.tm.api.transaction.Propagation;
import org.springframework.context.ApplicationContext;
import org.springframework.http.RequestEntity;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.test.web.servlet.request.MockHttpServletRequestBuilder;
import org.springframework.test.web.servlet.request.MockMvcRequestBuilders;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClientException;
import org.springframework.web.client.RestTemplate;

/** States that call a service with the Saga fence, on another thread of this process. One call runs at a time. */
public final class SagaServices {

    private static final Set<String> ATTEMPTED = ConcurrentHashMap.newKeySet();
    private static final Semaphore GATE = new Semaphore(0);

    private static volatile Callable<Object> handler;
    private static volatile FutureTask<Object> lateTask;
    private static String url;
    /** Another instance of the same service. */
    private static String replicaUrl;
    /** A service with a fence of its own. */
    private static String cardUrl;
    private static ApplicationContext application;

    @RestController
    public static final class Controller {
        @RequestMapping(path = "/", produces = "application/json")
        public Object handle() throws Exception {
            return handler.call();
        }

        @ExceptionHandler(ArithmeticException.class)
        public Map<String, Integer> report() {
            return Map.of("code", 500);
        }
    }

    static void listen(ApplicationContext beans, String... none) throws IOException {
        application = beans;
        url = startServer();
        replicaUrl = startServer();
        cardUrl = startServer();
    }

    private static String startServer() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", SagaServices::dispatch);
        server.start();
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Takes the transport, the id of the Saga and the account. */
    static Object debitWithoutSaga(ApplicationContext beans, String... arguments) throws Exception {
        return new SagaServices().debit(arguments[0], "none", arguments[1], "Debit", arguments[2], 40);
    }

    /** A request of a phase 2. Takes its header, the mistake of its handler and the account, and returns the status. */
    static Object callFromPhaseTwo(ApplicationContext beans, String... arguments) throws Exception {
        handler = () -> arguments[1].equals("failureResult")
                ? Declines.envelope("500")
                : arguments[1].equals("decline")
                        ? FencedSagas.ACCOUNTS.debit(arguments[2], "Debit", arguments[2], 500)
                        : FencedSagas.debitWrongly(arguments[1], UUID.randomUUID().toString(), "Debit", arguments[2],
                                40);
        return postAsStep(arguments[0]);
    }

    /** Takes the headers of a compensation and of its step, and the account. Only the step, which arrives last, calls the card service. */
    static Object overtake(ApplicationContext beans, String... arguments) {
        String sagaId = UUID.randomUUID().toString();
        handler = () -> FencedSagas.ACCOUNTS.refund(sagaId, "Debit", arguments[2], 40);
        postAsStep(arguments[0]);
        handler = () -> forward("/card", () -> FencedSagas.debitCard(sagaId, arguments[2], 40));
        return postAsStep(arguments[1]);
    }

    private static int postAsStep(String header) {
        return new RestTemplate()
                .exchange(RequestEntity.post(url).header("Holdfast-Saga-Step", header).build(), String.class)
                .getStatusCodeValue();
    }

    /** Takes the header of a step, and the outcome that its failed dispatch has announced. Returns the status and the outcome. */
    static Object showErrorPage(ApplicationContext beans, String... arguments) {
        MockHttpServletRequest request = new MockHttpServletRequest("POST", "/error");
        request.addHeader("Holdfast-Saga-Step", arguments[0]);
        request.setDispatcherType(DispatcherType.ERROR);
        MockHttpServletResponse response = new MockHttpServletResponse();
        response.setHeader("Holdfast-Saga-Outcome", arguments[1]);
        // Like a container, it discards the exception.
        new FutureTask<>(() -> {
            new HttpServlet() {
                @Override
                protected void doPost(HttpServletRequest received, HttpServletResponse sent) {
                    sent.setStatus(HttpServletResponse.SC_OK);
                }
            }.service(request, response);
            return null;
        }).run();
        return response.getStatus() + " " + response.getHeader("Holdfast-Saga-Outcome");
    }

    public boolean debit(String transport, String mistake, String sagaId, String step, String account, int amount)
            throws Exception {
        Callable<Object> debit = () -> FencedSagas.ACCOUNTS.debit(sagaId, step, account, amount);
        if (mistake.equals("newKey") || mistake.equals("secondRequest")) {
            call(transport, debit);
        }
        if (mistake.startsWith("gateway")) {
            return Gateways.debit(mistake, sagaId, account, amount, debit);
        }
        if (mistake.equals("noRequest")) {
            return true;
        }
        if (mistake.equals("secondService")) {
            return post("/card", () -> FencedSagas.debitCard(sagaId, account, amount)) && post("/", debit);
        }
        Callable<Object> debitCard = () -> FencedSagas.debitCard(sagaId, account, amount);
        if (mistake.startsWith("replica") || mistake.startsWith("card")) {
            return failOver(mistake, sagaId, debit, debitCard);
        }
        if (mistake.startsWith("late") && !mistake.equals("laterTask")) {
            return leaveTask(mistake, sagaId, step, account, debit);
        }
        if (mistake.startsWith("falseAfter")) {
            int status = mistake.endsWith("Loss") ? 504 : mistake.endsWith("Rejection") ? 429 : 200;
            new FutureTask<>(() -> post("/", () -> ResponseEntity.status(status).body(debit.call()))).run();
            return false;
        }
        if (mistake.equals("noAgent")) {
            return post("/unchecked", debit);
        }
        if (mistake.equals("noAgentBehindGateway")) {
            return post("/", () -> forward("/unchecked", debit));
        }
        if (mistake.equals("lostForwarding")) {
            return post("/", () -> ResponseEntity.status(504)
                    .body(forward("/card", debitCard) && debit.call().equals(true)));
        }
        if (mistake.equals("rejectedElsewhere")) {
            new FutureTask<>(() -> postTo(cardUrl + "/", () -> ResponseEntity.status(429).build())).run();
            return post("/", debit);
        }
        if (mistake.equals("twoFences")) {
            return post("/", () -> debitCard.call().equals(true) && debit.call().equals(true));
        }
        if (mistake.equals("localFence")) {
            return debitCard.call().equals(true) && post("/", debit);
        }
        if (mistake.equals("otherFenceInRetry")) {
            if (ATTEMPTED.add(sagaId)) {
                throw new RestClientException("has failed after the result " + debitCard.call());
            }
            return debit.call().equals(true);
        }
        if (mistake.startsWith("lostResponse") || mistake.equals("failoverInRetry")) {
            return loseFirstResponse(mistake, sagaId, debit);
        }
        if (mistake.equals("fromTask")) {
            FutureTask<Boolean> task = new FutureTask<>(
                    () -> debit(transport, "noFence", sagaId, step, account, amount));
            ForkJoinPool.commonPool().execute(task);
            return task.get();
        }
        if (mistake.equals("discardedResult")) {
            call(transport, debit);
            return true;
        }
        if (mistake.equals("failureInProcess")) {
            return Declines.callRpc("injvm", () -> Declines.envelope("500")) != null;
        }
        if (mistake.equals("failureAfterEffect")) {
            Callable<Object> failing = () -> {
                suspend(debit);
                return Declines.envelope("500");
            };
            return transport.equals("http") ? call(transport, failing) : Declines.callRpc(transport, failing) != null;
        }
        if (mistake.equals("failover")) {
            handler = () -> ResponseEntity.status(503).build();
            new FutureTask<>(
                    () -> new RestTemplate().postForObject(url.replace("127.0.0.1", "localhost") + "/", "",
                            String.class))
                    .run();
            return call(transport, debit);
        }
        if (mistake.equals("get")) {
            handler = debit;
            return Boolean.parseBoolean(new RestTemplate().getForObject(url, String.class));
        }
        if (mistake.matches("\\d+")) {
            return ignoreStatus(Integer.parseInt(mistake));
        }
        return call(transport, switch (mistake) {
            case "none", "secondRequest", "otherCompensation", "earlyCompensation", "noRefund", "earlyRead",
                    "widerRefund", "refundTwice" ->
                debit;
            case "ownTransaction" -> () -> Handoffs.run(application, "REQUIRES_NEW", "");
            case "refund" -> () -> FencedSagas.ACCOUNTS.refund(sagaId, step, account, amount);
            case "earlyLock" -> () -> new JdbcTemplate(FencedSagas.DATABASE).queryForObject(
                    "select balance from account where id = ? for update", Integer.class, account) > 0
                    && debit.call().equals(true);
            case "earlyDecline" -> () -> false;
            case "newKey" -> () -> FencedSagas.ACCOUNTS.debit(UUID.randomUUID().toString(), step, account, amount);
            case "conflict" -> () -> debit.call().equals(true) ? true : ResponseEntity.status(409).body("declined");
            case "resultCode" -> () -> Map.of("paid", debit.call());
            case "handledException" -> () -> FencedSagas.debitWrongly("failure", sagaId, step, account, amount);
            default -> () -> FencedSagas.debitWrongly(mistake, sagaId, step, account, amount);
        });
    }

    /** Starts a task that debits once more, after {@link #releaseTask}. */
    private static boolean leaveTask(String usage, String sagaId, String step, String account, Callable<Object> debit) {
        Callable<Object> write = StepMistakes.work("debit", account, 1)::getAsBoolean;
        Runnable start = () -> {
            lateTask = new FutureTask<>(() -> {
                GATE.acquire();
                return usage.equals("lateRequest")
                        ? post("/card", () -> FencedSagas.debitCard(sagaId, account, 1))
                        : write.call();
            });
            new Thread(lateTask).start();
        };
        if (!usage.contains("Of")) {
            start.run();
            return post("/", debit);
        }
        return post("/", () -> {
            if (usage.endsWith("Work")) {
                return FencedSagas.debitAfter(start, sagaId, step, account, 40);
            }
            start.run();
            return debit.call();
        });
    }

    static Object releaseTask(ApplicationContext beans, String... none) throws InterruptedException {
        GATE.release();
        try {
            return lateTask.get();
        } catch (ExecutionException e) {
            return e.getCause();
        }
    }

    /** If the usage ends in {@code Lost}, its receiver loses the first response, and the retry goes to the usual address. */
    private static boolean failOver(String usage, String sagaId, Callable<Object> debit, Callable<Object> debitCard) {
        boolean isReplica = usage.startsWith("replica");
        Callable<Object> work = isReplica ? debit : debitCard;
        if (!ATTEMPTED.add(sagaId)) {
            return post("/", debit);
        }
        return postTo((isReplica ? replicaUrl : cardUrl) + "/",
                usage.endsWith("Lost") ? () -> ResponseEntity.status(504).body(work.call()) : work);
    }

    private static boolean loseFirstResponse(String usage, String sagaId, Callable<Object> debit) throws Exception {
        if (ATTEMPTED.add(sagaId)) {
            try {
                post("/", () -> ResponseEntity.status(504).body(debit.call()));
            } catch (RestClientException e) {
                if (!usage.endsWith("InLoop")) {
                    throw e;
                }
            }
        }
        return post(usage.equals("failoverInRetry") ? "/card" : "/", debit);
    }

    /** Returns a decline or a rejection as a string, for a fallback. */
    public String debitOrDecline(String transport, String mistake, String sagaId, String step, String account,
            int amount) throws Exception {
        if (mistake.equals("earlierFee")) {
            FencedSagas.ACCOUNTS.debit(sagaId, "Fee", account, 5);
        }
        if (mistake.equals("gatewayFee")) {
            try {
                return debit(transport, mistake, sagaId, step, account, amount) ? "OK" : "DECLINED";
            } catch (IllegalStateException e) {
                return "DECLINED";
            }
        }
        try {
            return call(transport, () -> switch (mistake) {
                case "copiedDecline" -> ResponseEntity.status(409).header("Holdfast-Saga-Outcome", "declined").body("");
                case "earlyRejection" -> ResponseEntity.status(422).build();
                case "falseAfterEffect" -> !FencedSagas.ACCOUNTS.debit(sagaId, step, account, 5);
                default -> FencedSagas.ACCOUNTS.debit(sagaId, step, account, amount)
                        ? true
                        : ResponseEntity.status(409).build();
            }) && !mistake.equals("caughtAfterEffect") ? "OK" : "DECLINED";
        } catch (HttpClientErrorException e) {
            return "DECLINED";
        }
    }

    public boolean refund(String transport, String mistake, String sagaId, String step, String account, int amount)
            throws Exception {
        if (mistake.equals("earlierFee")) {
            FencedSagas.ACCOUNTS.refund(sagaId, "Fee", account, 5);
        }
        if (mistake.equals("gatewayFee") || mistake.startsWith("gatewayRoute")) {
            return call(mistake.endsWith("Fee") ? "dubbo" : transport,
                    () -> FencedSagas.refundCard(sagaId, account, mistake.endsWith("Fee") ? 2 : amount)
                            && FencedSagas.ACCOUNTS.refund(sagaId, step, account, amount));
        }
        if (mistake.equals("noRefund")) {
            return true;
        }
        if (mistake.equals("failoverInRetry")) {
            post("/card", () -> FencedSagas.refundCard(sagaId, account, amount));
        }
        if (mistake.equals("gatewayTwice") || mistake.equals("refundTwice")) {
            Callable<Object> refund = () -> FencedSagas.ACCOUNTS.refund(sagaId, step, account, amount);
            return post("/first", () -> forwardToReplica(refund)) && post("/second", () -> forwardToReplica(refund));
        }
        if (mistake.equals("earlyRead")) {
            return call(transport, () -> FencedSagas.ACCOUNTS.refund(sagaId, step, account,
                    100 - new JdbcTemplate(FencedSagas.DATABASE).queryForObject(
                            "select balance from account where id = ?",
                            Integer.class, account)));
        }
        if (mistake.equals("widerRefund")) {
            return call(transport, () -> FencedSagas.refundAll(sagaId, step, amount));
        }
        int debited = mistake.equals("falseAfterEffect") ? 5 : amount;
        return call(transport, () -> mistake.equals("earlyCompensation") || FencedSagas.ACCOUNTS.refund(sagaId,
                mistake.equals("otherCompensation") ? "Refund" : step, account, debited));
    }

    private static synchronized boolean ignoreStatus(int status) throws IOException {
        handler = () -> ResponseEntity.status(status).build();
        HttpURLConnection request = (HttpURLConnection) URI.create(url).toURL().openConnection();
        request.setRequestMethod("POST");
        return request.getResponseCode() == status;
    }

    static synchronized boolean call(String transport, Callable<Object> work) throws Exception {
        if (transport.equals("http")) {
            return post("/", work);
        }
        Callable<String> suspended = () -> suspend(work);
        ReflectionTestUtils.invokeMethod(
                Class.forName(transport.equals("netty") ? "driver.rpc.GrpcCalls" : "driver.rpc.DubboCalls"), "call",
                transport, "seata", suspended);
        return true;
    }

    static boolean post(String path, Callable<Object> work) {
        return postTo(url + path, work);
    }

    private static synchronized boolean postTo(String target, Callable<Object> work) {
        return send(target, work);
    }

    /** For a handler, whose caller has the lock. */
    static boolean forward(String path, Callable<Object> work) {
        return send(cardUrl + path, work);
    }

    /** Like {@link #forward}. The agent would remember the fence of this work as one of the card service. */
    static boolean forwardToReplica(Callable<Object> work) {
        return send(replicaUrl + "/", work);
    }

    private static boolean send(String target, Callable<Object> work) {
        handler = work;
        return !new RestTemplate().postForObject(target, "", String.class).contains("false");
    }

    static String suspend(Callable<Object> work) {
        try {
            return Handoffs.propagate(Propagation.NOT_SUPPORTED, () -> work.call() == null ? "" : "done");
        } catch (Throwable e) {
            // Triple closes its connection if it cannot deserialize a cause.
            throw new IllegalStateException(e.toString());
        }
    }

    private static void dispatch(HttpExchange exchange) throws IOException {
        try (exchange) {
            MockHttpServletRequestBuilder request = MockMvcRequestBuilders.request(exchange.getRequestMethod(),
                    URI.create("/"));
            exchange.getRequestHeaders().forEach((name, values) -> request.header(name, values.toArray()));
            MockHttpServletResponse response = new MockHttpServletResponse();
            try {
                response = MockMvcBuilders.standaloneSetup(new Controller()).build().perform(request).andReturn()
                        .getResponse();
            } catch (Exception e) {
                response.setStatus(500);
                response.getWriter().print(e);
            }
            for (String name : response.getHeaderNames()) {
                exchange.getResponseHeaders().set(name, response.getHeader(name));
            }
            exchange.getResponseHeaders().remove("Content-Length");
            if (response.getStatus() == 504 || exchange.getRequestURI().getPath().equals("/unchecked")) {
                // It stands for a proxy, or a service without the agent.
                exchange.getResponseHeaders().remove("Holdfast-Saga-Outcome");
            }
            exchange.sendResponseHeaders(response.getStatus(), 0);
            exchange.getResponseBody().write(response.getContentAsByteArray());
        }
    }
}
