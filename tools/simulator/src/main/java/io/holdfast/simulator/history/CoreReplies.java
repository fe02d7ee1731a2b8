package io.holdfast.simulator.history;

import io.holdfast.api.ErrorCode;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.simulator.history.Response.Effect;
import org.jspecify.annotations.Nullable;

/**
 * Converts replies of the core to responses. An engine that ends without a reply leaves the outcome
 * {@link Response.Unknown}. Answers of other interfaces are read in the same way: the response leaves open what they do
 * not say. Stateless.
 */
public final class CoreReplies {

    private CoreReplies() {
    }

    /**
     * The response to a begin of {@code gid}.
     *
     * @throws IllegalArgumentException if this is no reply to a begin that leaves the engine
     */
    public static Response.ToBegin toBegin(String gid, Reply reply) {
        return switch (reply) {
            // Another gid has the business key. Nothing was begun, and the reply says nothing about this gid.
            case Reply.Done done when !done.transaction().gid().equals(gid) -> new Response.Refused(StateSet.ALL);
            case Reply.Done done -> done(done);
            case Reply.Refused refused -> refused(gid, refused);
            case Reply.LookAgain again -> throw foreign(reply);
            case Reply.LockConflict conflict -> throw foreign(reply);
            case Reply.Alive alive -> throw foreign(reply);
            case Reply.Noted noted -> throw foreign(reply);
            case Reply.Value value -> throw foreign(reply);
        };
    }

    /**
     * The response to a decision about {@code gid}.
     *
     * @throws IllegalArgumentException if this is no reply to a decision
     */
    public static Response.ToDecide toDecide(String gid, Reply reply) {
        return switch (reply) {
            case Reply.Done done -> done(done);
            case Reply.Refused refused when refused.code() == ErrorCode.NOT_FOUND -> new Response.NotFound();
            case Reply.Refused refused when refused.code() == ErrorCode.DECISION_CONFLICT ->
                new Response.Conflict(states(gid, refused.transaction()));
            case Reply.Refused refused -> refused(gid, refused);
            case Reply.LookAgain again -> throw foreign(reply);
            case Reply.LockConflict conflict -> throw foreign(reply);
            case Reply.Alive alive -> throw foreign(reply);
            case Reply.Noted noted -> throw foreign(reply);
            case Reply.Value value -> throw foreign(reply);
        };
    }

    /**
     * The response to an order to settle {@code gid} by hand.
     *
     * @throws IllegalArgumentException if this is no reply to an order
     */
    public static Response.ToSettle toSettle(String gid, Reply reply) {
        return switch (reply) {
            case Reply.Done done -> done(done);
            case Reply.Refused refused when refused.code() == ErrorCode.NOT_FOUND -> new Response.NotFound();
            case Reply.Refused refused -> refused(gid, refused);
            case Reply.LookAgain again -> throw foreign(reply);
            case Reply.LockConflict conflict -> throw foreign(reply);
            case Reply.Alive alive -> throw foreign(reply);
            case Reply.Noted noted -> throw foreign(reply);
            case Reply.Value value -> throw foreign(reply);
        };
    }

    /**
     * The response to a query.
     *
     * @param transaction null if there is none. A missing answer is {@link Response.Unknown}
     */
    public static Response.ToQuery toQuery(@Nullable Transaction transaction) {
        return transaction == null
                ? new Response.NotFound()
                : new Response.Saw(StateSet.of(GidState.of(transaction.state())));
    }

    private static Response.Done done(Reply.Done done) {
        return new Response.Done(StateSet.of(GidState.of(done.transaction().state())),
                done.changed() ? Effect.CHANGED : Effect.FOUND_DONE);
    }

    private static Response.Refused refused(String gid, Reply.Refused refused) {
        return new Response.Refused(states(gid, refused.transaction()));
    }

    private static StateSet states(String gid, @Nullable Transaction transaction) {
        return transaction == null || !transaction.gid().equals(gid)
                ? StateSet.ALL
                : StateSet.of(GidState.of(transaction.state()));
    }

    private static IllegalArgumentException foreign(Reply reply) {
        return new IllegalArgumentException("no reply to this request: " + reply);
    }
}
