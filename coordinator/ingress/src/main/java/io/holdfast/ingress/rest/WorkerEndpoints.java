package io.holdfast.ingress.rest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.Route;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.admission.access.Session;
import io.holdfast.auth.Principal;
import io.holdfast.delivery.ParticipantRouter;
import io.holdfast.delivery.branch.InstanceView;
import io.holdfast.delivery.stream.WorkerFigures;
import io.holdfast.ingress.http.ServerMetrics;
import io.holdfast.protocol.Answers;
import java.util.List;
import java.util.Objects;

/** Shows the workers that are connected to this node, and their load. Thread-safe. */
public final class WorkerEndpoints {

    /** Each node has its own workers. */
    public static final String WORKERS = "/api/v1/workers";

    /** Services connect to each node. */
    public static final String BRANCHES = "/api/v1/branches";

    /** Over all instances. Limits a response to a few megabytes. */
    private static final int MAX_LISTED_BRANCHES = 20_000;

    private final ParticipantRouter router;

    public WorkerEndpoints(ParticipantRouter router) {
        this.router = router;
    }

    public void bind(ServerBuilder server, ServerMetrics metrics) {
        server.service(Route.builder().path(WORKERS).methods(HttpMethod.GET).build(),
                metrics.measured("workers", (context, request) -> workers()));
        server.service(Route.builder().path(BRANCHES).methods(HttpMethod.GET).build(),
                metrics.measured("branches", (context, request) -> HttpResponse.of(
                        () -> branches(Session.of(context).principal()), context.blockingTaskExecutor())));
    }

    private HttpResponse branches(Principal principal) {
        ObjectNode body = Answers.object();
        ArrayNode branches = body.putArray("branches");
        router.services().branches(principal.tenant()).forEach(
                (name, instances) -> branches.addObject().put("name", name).put("instances", instances));
        List<InstanceView> connected = router.services().instances(principal.tenant());
        ArrayNode listed = body.putArray("instances");
        int entries = 0;
        for (InstanceView instance : connected) {
            if (entries >= MAX_LISTED_BRANCHES) {
                break;
            }
            entries += instance.branches().size()
                    + Objects.requireNonNullElse(instance.calledBranches(), List.of()).size();
            listed.addPOJO(instance);
        }
        body.put("instancesTruncated", listed.size() < connected.size());
        return Answers.response(HttpStatus.OK, body);
    }

    private HttpResponse workers() {
        ObjectNode body = Answers.object().put("required", router.pool().isRequired());
        ArrayNode workers = body.putArray("workers");
        for (WorkerFigures worker : router.pool().workers()) {
            ObjectNode one = workers.addObject().put("name", worker.name()).put("slots", worker.slots())
                    .put("calls", worker.taken());
            if (worker.cpuLoad() < 0) {
                one.putNull("cpuLoad");
            } else {
                one.put("cpuLoad", worker.cpuLoad());
            }
            one.put("silentMillis", worker.silentMillis()).put("leaving", worker.isLeaving());
        }
        return Answers.response(HttpStatus.OK, body);
    }
}
