package driver;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import javax.servlet.Filter;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpServletResponse;
import javax.servlet.http.HttpServletResponseWrapper;
import org.aopalliance.intercept.MethodInterceptor;
import org.apache.seata.tm.TransactionManagerHolder;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.core.MethodParameter;
import org.springframework.http.HttpOutputMessage;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.http.converter.StringHttpMessageConverter;
import org.springframework.http.server.ServerHttpRequest;
import org.springframework.http.server.ServerHttpResponse;
import org.springframework.test.web.servlet.request.MockMvcRequestBuilders;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.filter.CharacterEncodingFilter;
import org.springframework.web.servlet.mvc.method.annotation.ResponseBodyAdvice;

/** A service that sends every response with the status 200. Its caller commits as soon as that is flushed. */
@RestController
public class Envelopes {

    private final Runnable commit;

    Envelopes(Runnable commit) {
        this.commit = commit;
    }

    /** Takes the xid and a path. Returns the outcome of the commit. */
    static Object call(ApplicationContext beans, String... arguments) throws Exception {
        FutureTask<?> commit = new FutureTask<>(() -> TransactionManagerHolder.get().commit(arguments[0]));
        Envelopes service = new Envelopes(commit);
        MockMvcBuilders.standaloneSetup(service.advised()).setControllerAdvice(new Advice())
                .setMessageConverters(service.converter())
                .addFilters(new CharacterEncodingFilter("UTF-8"), service.filter()).build()
                .perform(MockMvcRequestBuilders.get(arguments[1]).header("TX_XID", arguments[0]));
        try {
            return commit.isDone() ? commit.get() : "not flushed";
        } catch (ExecutionException e) {
            return e.getMessage();
        }
    }

    private Object advised() {
        ProxyFactory proxy = new ProxyFactory(this);
        proxy.setProxyTargetClass(true);
        proxy.addAdvice((MethodInterceptor) invocation -> {
            try {
                return invocation.proceed();
            } catch (ArithmeticException e) {
                return "{code:500}";
            }
        });
        return proxy.getProxy();
    }

    private StringHttpMessageConverter converter() {
        return new StringHttpMessageConverter() {
            @Override
            protected void writeInternal(String body, HttpOutputMessage message) throws IOException {
                super.writeInternal(body, message);
                message.getBody().flush();
                commit.run();
            }
        };
    }

    private Filter filter() {
        return (request, response, chain) -> {
            switch (((HttpServletRequest) request).getRequestURI()) {
                case "/login" -> {
                    response.getOutputStream().close();
                    commit.run();
                }
                case "/ignored" ->
                    chain.doFilter(request, new HttpServletResponseWrapper((HttpServletResponse) response) {
                        @Override
                        public void setStatus(int status) {
                        }
                    });
                default -> chain.doFilter(request, response);
            }
        };
    }

    @GetMapping("/accepted")
    ResponseEntity<String> accept() {
        return ResponseEntity.accepted().body("done");
    }

    @GetMapping("/advised")
    String overflow() {
        throw new ArithmeticException();
    }

    @GetMapping({"/entity", "/ignored"})
    ResponseEntity<String> reject() {
        return ResponseEntity.status(HttpStatus.CONFLICT).body("sold out");
    }

    @GetMapping({"/handled", "/flushed"})
    String fail(HttpServletRequest request) throws IOException {
        if (request.getRequestURI().equals("/flushed")) {
            throw new IOException("sold out");
        }
        throw new IllegalStateException("sold out");
    }

    @ExceptionHandler
    ResponseEntity<String> handle(IllegalStateException failure) {
        return reject();
    }

    @ExceptionHandler
    void flush(IOException failure, HttpServletResponse response) throws IOException {
        response.flushBuffer();
        commit.run();
    }

    @ControllerAdvice
    static class Advice implements ResponseBodyAdvice<Object> {
        @Override
        public boolean supports(MethodParameter result, Class<? extends HttpMessageConverter<?>> converter) {
            return true;
        }

        @Override
        public Object beforeBodyWrite(Object body, MethodParameter result, MediaType type,
                Class<? extends HttpMessageConverter<?>> converter, ServerHttpRequest request,
                ServerHttpResponse response) {
            response.setStatusCode(HttpStatus.OK);
            return body;
        }
    }
}
