package io.holdfast.spring.internal.web;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.Ordered;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.reactive.HandlerResult;
import org.springframework.web.reactive.HandlerResultHandler;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/**
 * Fails a joined WebFlux request whose handler has thrown, even if an exception handler responds with status 200. WebFlux leaves no other
 * trace of a handled exception than the origin of the result.
 */
public final class HandledExceptions implements HandlerResultHandler, Ordered {

    private final ObjectProvider<HandlerResultHandler> handlers;

    public HandledExceptions(ObjectProvider<HandlerResultHandler> handlers) {
        this.handlers = handlers;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean supports(HandlerResult result) {
        return result.getHandler() instanceof HandlerMethod method
                && method.hasMethodAnnotation(ExceptionHandler.class);
    }

    @Override
    public Mono<Void> handleResult(ServerWebExchange exchange, HandlerResult result) {
        HandlerResultHandler next = handlers.orderedStream()
                .filter(handler -> !(handler instanceof HandledExceptions) && handler.supports(result)).findFirst()
                .orElseThrow(() -> new IllegalStateException("No HandlerResultHandler for " + result.getReturnValue()));
        return JoinedExchanges.fail(exchange).then(Mono.defer(() -> next.handleResult(exchange, result)));
    }
}
