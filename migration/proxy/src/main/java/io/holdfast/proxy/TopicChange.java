package io.holdfast.proxy;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpStatus;
import io.holdfast.api.ErrorCode;
import io.holdfast.migration.settings.RoutingKeys;
import io.holdfast.protocol.dtm.DtmProblem;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmSubscriber;
import io.holdfast.rpc.dtm.DtmProto.DtmTopicRequest;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** A request that changes the subscribers of a topic. */
record TopicChange(Call call, Kind kind, String topic) {

    enum Kind {
        SUBSCRIBE, DELETE, OTHER
    }

    private static final String TOPIC_PATH = Call.REST + "topic/";

    static TopicChange of(Call call) throws DtmProblem {
        String target = call.request().path();
        try {
            String path = URLDecoder.decode(target.split("\\?", 2)[0].replace("+", "%2B"), StandardCharsets.UTF_8);
            if (path.startsWith(TOPIC_PATH) && call.request().method() == HttpMethod.DELETE) {
                return new TopicChange(call, Kind.DELETE, path.substring(TOPIC_PATH.length()));
            }
            Kind kind = switch (path) {
                case Call.REST + "subscribe", GrpcFrames.SERVICE + "Subscribe" -> Kind.SUBSCRIBE;
                case GrpcFrames.SERVICE + "DeleteTopic" -> Kind.DELETE;
                default -> Kind.OTHER;
            };
            return new TopicChange(call, kind, call.protocol() instanceof Protocol.Grpc
                    ? DtmTopicRequest.parseFrom(GrpcFrames.message(call.request().content().array())).getTopic()
                    : RoutingKeys.query(target).get("topic", ""));
        } catch (IOException | IllegalArgumentException e) {
            throw new DtmProblem(ErrorCode.INVALID, "cannot read the topic of the request: " + e.getMessage(), null);
        }
    }

    /**
     * Forwards the change, except that a topic on dtm is emptied instead of deleted. dtm's cache would keep the deleted subscribers, and
     * ignore those of a new topic with the same name.
     */
    Reply applyTo(Upstream upstream, Function<Call, Reply> forward) {
        if (kind != Kind.DELETE || upstream.isHoldfast()) {
            return forward.apply(call);
        }
        try {
            Optional<List<DtmSubscriber>> subscribers = upstream.client().subscribers(topic);
            if (subscribers.isEmpty()) {
                return forward.apply(call);
            }
            for (DtmSubscriber subscriber : subscribers.get()) {
                upstream.client().unsubscribe(topic, subscriber);
            }
            return Reply.of(call.protocol(), call.protocol().success());
        } catch (EngineException e) {
            return Reply.of(call.protocol(), call.protocol().error(HttpStatus.SERVICE_UNAVAILABLE, Reply.UNAVAILABLE,
                    "cannot remove all subscribers of the topic on " + upstream.name() + "; repeat the deletion"));
        }
    }
}
