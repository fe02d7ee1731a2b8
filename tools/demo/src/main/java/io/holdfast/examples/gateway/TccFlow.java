package io.holdfast.examples.gateway;

import io.holdfast.examples.fault.PlantedBug;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.participant.OrderTicket;
import io.holdfast.examples.rest.Branch;
import io.holdfast.examples.rest.Reply;
import io.holdfast.router.NotBegun;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Places an order as a TCC over the native interface: begins with all branches, calls each Try, decides. */
final class TccFlow implements OrderFlow {
    private final RetryingCoordinator coordinator;
    private final Services services;
    private final PlantedBug plant;
    private final boolean isRouted;

    /** @param isRouted whether an order that this coordinator does not begin can go elsewhere */
    TccFlow(RetryingCoordinator coordinator, Services services, PlantedBug plant,
            boolean isRouted) {
        this.coordinator = coordinator;
        this.services = services;
        this.plant = plant;
        this.isRouted = isRouted;
    }

    @Override
    public Outcome place(String gid, OrderTicket ticket) throws InterruptedException {
        List<Branch> branches = branches(ticket);
        return switch (isRouted ? coordinator.beginOnce(gid, branches) : coordinator.begin(gid, branches)) {
            // It may have been begun by an earlier gateway process. Repeating a Try is safe: the fences know which ones have run.
            case Reply.State state when state.state().equals("TRYING") -> tryAndDecide(gid, ticket);
            case Reply.State state -> Outcome.of(state);
            // A repeated request with other contents gets the outcome of the first one.
            case Reply.Refused refused -> refused.state() == null ? learn(gid) : Outcome.of(refused.state());
            case Reply.Missing _ -> Outcome.unknown("no_answer_to_begin");
            case Reply.Unknown(String cause) -> {
                if (isRouted) {
                    throw new NotBegun(new IOException(cause));
                }
                yield Outcome.unknown("no_answer_to_begin");
            }
        };
    }

    private Outcome tryAndDecide(String gid, OrderTicket ticket) throws InterruptedException {
        String payload = ticket.toJson();
        for (MallService service : Services.route(ticket)) {
            Optional<String> refusal = TryCaller.call(services.url(service, MallService.TRY), gid, service.branchId(),
                    payload);
            if (refusal.isPresent()) {
                return decided(gid, coordinator.cancel(gid, refusal.get()));
            }
        }
        return decided(gid, coordinator.confirm(gid));
    }

    /** The standing decision counts, even if another one was requested. */
    private Outcome decided(String gid, Reply reply) throws InterruptedException {
        return switch (reply) {
            case Reply.State state -> Outcome.of(state);
            case Reply.Refused refused -> refused.state() == null ? learn(gid) : Outcome.of(refused.state());
            case Reply.Missing _ -> Outcome.unknown("no_answer_to_decision");
            case Reply.Unknown _ -> Outcome.unknown("no_answer_to_decision");
        };
    }

    private Outcome learn(String gid) throws InterruptedException {
        return coordinator.get(gid) instanceof Reply.State state
                ? Outcome.of(state)
                : Outcome.unknown("no_answer_to_query");
    }

    private List<Branch> branches(OrderTicket ticket) {
        String payload = ticket.toJson();
        return Services.route(ticket).stream()
                .filter(service -> plant != PlantedBug.GATEWAY_FORGETS_A_BRANCH || service != MallService.STOCK)
                .map(service -> new Branch(service.branchId(), services.url(service, MallService.CONFIRM),
                        services.url(service, MallService.CANCEL), payload))
                .toList();
    }
}
