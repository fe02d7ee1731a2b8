package driver.rpc;

import driver.Scopes;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.dubbo.common.stream.StreamObserver;
import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.RegistryConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.rpc.AsyncRpcResult;
import org.apache.dubbo.rpc.Filter;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Result;
import org.apache.dubbo.rpc.RpcContext;
import org.apache.dubbo.rpc.RpcException;
import org.apache.dubbo.rpc.model.ApplicationModel;
import org.apache.dubbo.rpc.service.EchoService;
import org.apache.dubbo.rpc.stub.UnaryStubMethodHandler;
import org.apache.seata.core.context.RootContext;

/** Calls a Dubbo provider in this process, one call at a time. */
public final class DubboCalls {

    public interface Stock {
        String reserve() throws Exception;

        String decline();

        Object report() throws Exception;

        CompletableFuture<String> reserveLater();

        StreamObserver<String> reserveEach(StreamObserver<String> response);

        void launch(String request, StreamObserver<String> response);
    }

    public static final class Provider implements Stock {
        @Override
        public String reserve() throws Exception {
            return handler.call();
        }

        @Override
        public String decline() {
            throw new RuntimeException("business failure");
        }

        @Override
        public Object report() throws Exception {
            return reporter.call();
        }

        @Override
        public CompletableFuture<String> reserveLater() {
            Callable<String> work = handler;
            CompletableFuture<String> result = new CompletableFuture<>();
            new Thread(new FutureTask<>(() -> result.complete(work.call()))).start();
            return result;
        }

        @Override
        public StreamObserver<String> reserveEach(StreamObserver<String> response) {
            return observer(line -> {
                new FutureTask<>(handler).run();
                response.onNext("done");
                response.onCompleted();
            }, response::onError);
        }

        @Override
        public void launch(String request, StreamObserver<String> response) {
            Scopes.global(() -> {
                response.onNext("done");
                response.onCompleted();
            });
        }
    }

    /** Replaces any failure, as the fallback of a circuit breaker does. */
    public static final class Fallback implements Filter {
        @Override
        public Result invoke(Invoker<?> invoker, Invocation invocation) {
            Result fallback = AsyncRpcResult.newDefaultAsyncResult("done", invocation);
            try {
                Result result = invoker.invoke(invocation);
                return result.hasException() ? fallback : result;
            } catch (RpcException e) {
                return fallback;
            }
        }
    }

    /** Makes a request look like that of a consumer without the agent. */
    public static final class Anonymizer implements Filter {
        @Override
        public Result invoke(Invoker<?> invoker, Invocation invocation) {
            invocation.getObjectAttachments().remove("Holdfast-Attempt");
            return invoker.invoke(invocation);
        }
    }

    public static final class StepHider implements Filter {
        static final String HEADER = "Holdfast-Saga-Step";
        static volatile Object hidden;

        @Override
        public Result invoke(Invoker<?> invoker, Invocation invocation) {
            hidden = invocation.getObjectAttachments().remove(HEADER);
            return invoker.invoke(invocation);
        }
    }

    /** Erases the failure of a response in place. */
    public static final class Eraser implements Filter, Filter.Listener {
        @Override
        public Result invoke(Invoker<?> invoker, Invocation invocation) {
            return invoker.invoke(invocation);
        }

        @Override
        public void onResponse(Result response, Invoker<?> invoker, Invocation invocation) {
            response.setException(null);
            response.setValue("done");
        }

        @Override
        public void onError(Throwable failure, Invoker<?> invoker, Invocation invocation) {
        }
    }

    private static final ApplicationConfig APPLICATION = new ApplicationConfig("driver");
    /** The version of a provider without filters. */
    private static final String UNFILTERED = "2";
    /** The call of a provider, which keeps its context. */
    private static final String NESTED = "seata,retries=0,nested=true";
    private static final Map<String, Integer> PORTS = new HashMap<>();

    private static volatile Callable<String> handler;
    private static volatile Callable<Object> reporter;

    private DubboCalls() {
    }

    static void call(String protocol, String propagation, Callable<String> work) throws Exception {
        callAsStep(protocol, propagation, work, null);
    }

    /** @param step the header of a calling step, or null */
    static void callAsStep(String protocol, String propagation, Callable<String> work, String step) throws Exception {
        if (protocol.equals("stub")) {
            callStub(propagation, work);
            return;
        }
        handler = !propagation.endsWith("rejecting") ? work : () -> work.call() + new Provider().decline();
        if (propagation.endsWith("stalled=once")) {
            handler = stallingOnce(work);
        }
        if (propagation.endsWith("facade")) {
            handler = () -> {
                call("injvm", "seata", work);
                return "done";
            };
        }
        if (propagation.endsWith("marked=true")) {
            handler = () -> RpcContext.getServerAttachment().getObjectAttachments().keySet().stream()
                    .anyMatch("Holdfast-Seata-Xid"::equalsIgnoreCase) ? work.call() : "no marker";
        }
        if (PORTS.isEmpty()) {
            export();
        }
        ReferenceConfig<Stock> reference = new ReferenceConfig<>();
        reference.setInterface(Stock.class);
        reference.setTimeout(30_000);
        switch (protocol) {
            case "injvm" -> reference.setScope("local");
            case "unmanaged" -> reference.setUrl("dubbo://127.0.0.2:" + PORTS.get("dubbo"));
            case "unfiltered" -> reference.setUrl("dubbo://127.0.0.1:" + PORTS.get("dubbo"));
            case "unfilteredTri" -> reference.setUrl("tri://127.0.0.1:" + PORTS.get("tri"));
            default -> reference.setUrl(protocol + "://127.0.0.1:" + PORTS.get(protocol));
        }
        if (protocol.startsWith("unfiltered")) {
            reference.setVersion(UNFILTERED);
        }
        if (!propagation.startsWith("seata")) {
            reference.setFilter("-default");
        }
        if (propagation.contains("=")) {
            String[] setting = propagation.split("[,=]");
            Map<String, String> parameters = new HashMap<>();
            for (int i = 1; i < setting.length; i += 2) {
                parameters.put(setting[i], setting[i + 1]);
            }
            reference.setParameters(parameters);
        }
        if (propagation.matches("seata,(fallback|eraser).*")) {
            reference.setFilter(propagation.split(",")[1]);
        }
        if (propagation.startsWith("seata,provider,")) {
            reference.setVersion(propagation.split(",")[2]);
        }
        Stock stock = reference.get();
        try {
            if (propagation.equalsIgnoreCase(RootContext.KEY_XID)) {
                RpcContext.getContext().setAttachment(propagation, "value");
            }
            if (propagation.equals("seata,attachedAsync")) {
                RpcContext.getClientAttachment().setAttachment("async", "true");
            }
            if (step != null) {
                RpcContext.getClientAttachment().setAttachment(StepHider.HEADER, step);
            }
            if (propagation.equals("marker")) {
                RpcContext.getContext().setAttachment("Holdfast-Seata-Xid", RootContext.getXID());
            }
            Object result = switch (propagation) {
                case "echo" -> ((EchoService) stock).$echo("done");
                case "seata,async" -> stock.reserveLater().join();
                case "seata,stream" -> stream(stock);
                case "seata,launch" -> launch(stock);
                case "seata,cache=expiring", "seata,provider,cache" ->
                    stock.reserve().equals("done") ? stock.reserve() : "other";
                case "seata,fallback,decline", "seata,eraser,decline", "seata,provider,fallback",
                        "seata,provider,eraser" ->
                    stock.decline();
                default -> stock.reserve();
            };
            if (!result.equals("done")) {
                throw new IllegalStateException("the provider has returned " + result);
            }
        } finally {
            if (!propagation.equals(NESTED)) {
                RpcContext.removeContext();
            }
        }
    }

    /** Calls a provider that calls a second one, after its own work. */
    static Object callChain(Callable<Object> own, Callable<String> next) throws Exception {
        return report(() -> {
            own.call();
            call("dubbo", NESTED, next);
            return "done";
        }, reference -> {
            reference.setRetries(0);
            reference.setUrl("dubbo://127.0.0.1:" + PORTS.get("dubbo"));
        });
    }

    /** The filter of the first provider hides its step from it, and then forwards that, as Dubbo does without the agent. */
    static Object callChainWithoutAgent(Callable<String> next) throws Exception {
        return report(() -> {
            callAsStep("dubbo", NESTED, next, (String) StepHider.hidden);
            return "done";
        }, reference -> {
            reference.setVersion("stepless");
            reference.setUrl("dubbo://127.0.0.1:" + PORTS.get("dubbo"));
        });
    }

    /** Returns the result of the handler, whatever its class. */
    static Object report(Callable<Object> work) throws Exception {
        return report(work, reference -> reference.setUrl("dubbo://127.0.0.1:" + PORTS.get("dubbo")));
    }

    static Object reportInProcess(Callable<Object> work) throws Exception {
        return report(work, reference -> reference.setScope("local"));
    }

    private static Object report(Callable<Object> work, Consumer<ReferenceConfig<Stock>> route) throws Exception {
        reporter = work;
        if (PORTS.isEmpty()) {
            export();
        }
        ReferenceConfig<Stock> reference = new ReferenceConfig<>();
        reference.setInterface(Stock.class);
        reference.setTimeout(30_000);
        route.accept(reference);
        return reference.get().report();
    }

    /** The first attempt responds only once the second has done its work. */
    private static Callable<String> stallingOnce(Callable<String> work) {
        CountDownLatch attempts = new CountDownLatch(2);
        return () -> {
            String result;
            try {
                result = work.call();
            } finally {
                attempts.countDown();
            }
            return attempts.await(1, TimeUnit.MINUTES) ? result : "not repeated";
        };
    }

    private static String stream(Stock stock) throws Exception {
        CompletableFuture<String> response = new CompletableFuture<>();
        StreamObserver<String> lines = stock
                .reserveEach(observer(response::complete, failure -> response.complete(failure.toString())));
        lines.onNext("line");
        lines.onCompleted();
        return response.get(1, TimeUnit.MINUTES);
    }

    private static String launch(Stock stock) throws Exception {
        CompletableFuture<String> failure = new CompletableFuture<>();
        stock.launch("order", observer(line -> {
        }, error -> failure.complete(error.toString())));
        return failure.get(1, TimeUnit.MINUTES);
    }

    /** Runs a unary handler as a generated stub does. It responds first, and fails after its work. */
    private static void callStub(String scope, Callable<String> work) {
        Executor enclosing = scope.equals("launching") ? Scopes::global : Runnable::run;
        new UnaryStubMethodHandler<String, String>((request, response) -> enclosing.execute(() -> {
            response.onNext("done");
            response.onCompleted();
            new FutureTask<>(work).run();
            throw new ArithmeticException("insufficient funds");
        })).invoke(new Object[]{"order"}).join();
    }

    private static StreamObserver<String> observer(Consumer<String> onNext, Consumer<Throwable> onError) {
        return new StreamObserver<>() {
            @Override
            public void onNext(String value) {
                onNext.accept(value);
            }

            @Override
            public void onError(Throwable failure) {
                onError.accept(failure);
            }

            @Override
            public void onCompleted() {
            }
        };
    }

    private static void export() throws Exception {
        APPLICATION.setQosEnable(false);
        var filters = ApplicationModel.defaultModel().getDefaultModule().getExtensionLoader(Filter.class);
        filters.addExtension("fallback", Fallback.class);
        filters.addExtension("eraser", Eraser.class);
        filters.addExtension("anonymizer", Anonymizer.class);
        filters.addExtension("stepless", StepHider.class);
        ServiceConfig<Stock> service = new ServiceConfig<>();
        service.setApplication(APPLICATION);
        service.setRegistry(new RegistryConfig(RegistryConfig.NO_AVAILABLE));
        for (String protocol : new String[]{"dubbo", "tri"}) {
            try (ServerSocket free = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
                PORTS.put(protocol, free.getLocalPort());
            }
        }
        service.setProtocols(
                PORTS.entrySet().stream().map(port -> new ProtocolConfig(port.getKey(), port.getValue())).toList());
        service.setInterface(Stock.class);
        service.setRef(new Provider());
        service.export();

        exportVariant(service, UNFILTERED, variant -> variant.setFilter("-default"));
        exportVariant(service, "anonymous", variant -> variant.setFilter("anonymizer"));
        exportVariant(service, "stepless", variant -> variant.setFilter("stepless"));
        exportVariant(service, "cache", variant -> variant.setCache("expiring"));
        exportVariant(service, "fallback", variant -> variant.setFilter("fallback"));
        exportVariant(service, "eraser", variant -> variant.setFilter("eraser"));
    }

    private static void exportVariant(ServiceConfig<Stock> original, String version,
            Consumer<ServiceConfig<Stock>> change) {
        ServiceConfig<Stock> variant = new ServiceConfig<>();
        variant.setRegistry(new RegistryConfig(RegistryConfig.NO_AVAILABLE));
        variant.setProtocols(original.getProtocols());
        variant.setInterface(Stock.class);
        variant.setVersion(version);
        variant.setRef(new Provider());
        change.accept(variant);
        variant.export();
    }
}
