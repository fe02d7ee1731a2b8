package io.holdfast.examples.gateway;

import io.holdfast.examples.fault.SeededHash;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.participant.OrderTicket;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The addresses of the participants.
 *
 * @param urls base URL of each, for example {@code http://127.0.0.1:40001}
 */
public record Services(Map<MallService, URI> urls) {
    /**
     * The participants of an order in the sequence of their calls. The sequence differs between orders: the last participant never has to
     * undo anything, so with a fixed one half of the compensations would never be tested.
     */
    static List<MallService> route(OrderTicket ticket) {
        List<MallService> services = new ArrayList<>(Arrays.asList(MallService.values()));
        if (ticket.couponId() == null) {
            services.remove(MallService.COUPON);
        }
        services.sort(
                Comparator.comparing(service -> SeededHash.of(0, ticket.requestId(), "turn", service.wireName())));
        return services;
    }

    URI url(MallService service, String path) {
        return Objects.requireNonNull(urls.get(service), () -> service + " has no address").resolve(path);
    }
}
