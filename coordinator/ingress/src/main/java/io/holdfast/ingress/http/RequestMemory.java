package io.holdfast.ingress.http;

import com.linecorp.armeria.common.FilteredHttpRequest;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaders;
import com.linecorp.armeria.common.HttpObject;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.grpc.GrpcService;
import io.holdfast.engine.MemoryBudget;
import io.netty.util.AttributeKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscriber;

/** The memory of one admitted request or stream in the budgets of {@link ClientMemory}, until it ends. Owned by its event loop. */
public final class RequestMemory implements MemoryBudget.Holder {

    static final AttributeKey<RequestMemory> KEY = AttributeKey.valueOf(RequestMemory.class, "memory");
    /** A body can arrive byte by byte, each in a buffer of its own. */
    private static final int PART_BYTES = 64;

    private final ClientMemory budgets;
    private final Object owner;
    private final ConnectionMemory connection;
    private final ServiceRequestContext context;
    private final long headBytes;
    private final MemoryBudget.Holding small;
    private final MemoryBudget.Holding body;
    private final MemoryBudget.Holding response;
    private MemoryBudget.@Nullable Holding pending;
    private @Nullable HttpRequest input;
    private long receivedBytes;
    private long decodedBytes;
    private long unwrittenBytes;
    private boolean isRelayed;
    private boolean isOver;
    private final List<CompletableFuture<?>> work = new ArrayList<>(1);
    private volatile boolean awaitsInput;
    private volatile boolean awaitsReader;
    private volatile long sinceNanos = System.nanoTime();

    RequestMemory(ClientMemory budgets, Object owner, ConnectionMemory connection, ServiceRequestContext context,
            long headBytes) {
        this.budgets = budgets;
        this.owner = owner;
        this.connection = connection;
        this.context = context;
        this.headBytes = headBytes;
        small = budgets.requests.open(owner, this);
        body = budgets.bodies.open(owner, this);
        response = budgets.responses.open(owner, this);
    }

    public static RequestMemory of(ServiceRequestContext context) {
        return Objects.requireNonNull(context.attr(KEY), "the memory of the request is not counted");
    }

    /** Returns whether there is room for the request. */
    boolean admit() {
        if (!small.resize(headBytes)) {
            return false;
        }
        context.setAttr(KEY, this);
        var unused = RequestEnd.of(context).thenAccept(log -> end());
        return true;
    }

    private void end() {
        written();
        isOver = true;
        awaitsInput = false;
        response.close();
        var unused = CompletableFuture.allOf(work.toArray(CompletableFuture[]::new)).whenComplete((result, failure) -> {
            small.close();
            body.close();
            if (pending != null) {
                pending.close();
            }
        });
    }

    /** Counts the request until this work ends, even if its client has left: a wait or a queue still refers to it. */
    public <T> CompletableFuture<T> keptUntil(CompletableFuture<T> present) {
        work.removeIf(CompletableFuture::isDone);
        work.add(present);
        return present;
    }

    /** The same request. It fails with {@link RequestBodies.Refused} if there is no room for its body. */
    HttpRequest counted(HttpRequest request) {
        if (request.isEmpty()) {
            return request;
        }
        // Not by the content type, which some endpoints ignore.
        JsonWeight json = context.config().service().as(GrpcService.class) == null ? new JsonWeight() : null;
        awaitsInput = true;
        input = request;
        // Not HttpRequest.peekData, which reports the parts only when the last one has arrived.
        return new FilteredHttpRequest(request) {

            @Override
            protected HttpObject filter(HttpObject part) {
                connection.decoded();
                if (part instanceof HttpData data && !isRelayed) {
                    receivedBytes += PART_BYTES + data.length() + (json == null ? 0 : json.add(data.array()));
                    awaitsInput = true;
                    sinceNanos = System.nanoTime();
                    chargeInput();
                } else if (part instanceof HttpHeaders trailers) {
                    receivedBytes += ClientMemory.weight(trailers);
                    chargeInput();
                }
                return part;
            }

            @Override
            protected void beforeComplete(Subscriber<? super HttpObject> subscriber) {
                awaitsInput = false;
            }
        };
    }

    private void chargeInput() {
        long bytes = receivedBytes + decodedBytes;
        if (!isOver && !(small.resize(headBytes + Math.min(bytes, ClientMemory.SMALL_BYTES))
                && body.resize(bytes - ClientMemory.SMALL_BYTES))) {
            throw RequestBodies.Refused.noRoom();
        }
    }

    /** The parts of this stream are passed on one at a time, and never collected. */
    public void relay() {
        isRelayed = true;
        awaitsInput = false;
    }

    /**
     * Replaces the received bytes by the message that they have formed, or changes the weight of that message.
     *
     * @param bytes 0 when a stream is done with the message
     * @throws RequestBodies.Refused if there is no room
     */
    void holdMessage(long bytes) {
        receivedBytes = 0;
        decodedBytes = bytes;
        awaitsInput = false;
        chargeInput();
    }

    /** Sets the size of the requests and replies that wait inside this stream. Returns false, without a change, if there is no room. */
    public boolean holdPending(long bytes) {
        if (pending == null && !isOver) {
            pending = budgets.streams.open(owner, this);
        }
        return !isOver && Objects.requireNonNull(pending).resizeWithinShare(bytes);
    }

    /** Counts a response, or a part of one, until it is {@link #written}. Returns whether there is room. */
    boolean holdOutput(long bytes) {
        if (isOver) {
            return true;
        }
        if (!response.resize(bytes - ClientMemory.SMALL_BYTES)) {
            return false;
        }
        connection.addResponse(bytes - unwrittenBytes);
        unwrittenBytes = bytes;
        sinceNanos = System.nanoTime();
        awaitsReader = true;
        return true;
    }

    void written() {
        awaitsReader = false;
        response.resize(0);
        connection.addResponse(-unwrittenBytes);
        unwrittenBytes = 0;
    }

    @Override
    public long waitedNanos(long nowNanos) {
        if (awaitsReader) {
            return Math.min(nowNanos - sinceNanos, nowNanos - connection.writtenNanos());
        }
        return awaitsInput ? nowNanos - sinceNanos : 0;
    }

    @Override
    public void evict() {
        context.eventLoop().execute(() -> {
            if (isOver) {
                return;
            }
            if (awaitsInput && !awaitsReader && input != null) {
                input.abort(RequestBodies.Refused.noRoom());
            } else {
                connection.evict();
            }
        });
    }
}
