package io.holdfast.simulator;

import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.simulator.history.CoreReplies;
import io.holdfast.simulator.history.Exchange;
import io.holdfast.simulator.history.History;
import io.holdfast.simulator.history.LinearizabilityChecker;
import io.holdfast.simulator.history.Request;
import io.holdfast.simulator.history.Response;
import io.holdfast.simulator.history.Verdict;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records the requests to nodes and their answers, from the arrival of a request at a node until its answer leaves, and
 * checks them at the end. Time is counted in events, which is more precise than a clock that stands still for many of
 * them.
 */
final class Recorder {

    private final History history = new History();
    /** Transactions in which other services take part. */
    private final Set<String> joined = new HashSet<>();
    private long events;

    /** A command has arrived at a node. The result receives its reply. */
    Consumer<Reply> sent(Command command) {
        return switch (command) {
            case Command.Begin begin -> {
                Exchange<Response.ToBegin> exchange = invoke(begin.gid(), new Request.Begin(begin.mode()));
                yield reply -> complete(exchange, CoreReplies.toBegin(begin.gid(), reply));
            }
            case Command.Decide decide -> {
                Exchange<Response.ToDecide> exchange = invoke(decide.gid(), new Request.Decide(decide.decision(),
                        joined.contains(decide.gid())));
                yield reply -> complete(exchange, CoreReplies.toDecide(decide.gid(), reply));
            }
            case Command.Resolve resolve -> {
                Exchange<Response.ToDecide> exchange = invoke(resolve.gid(), new Request.Decide(resolve.decision()));
                yield reply -> complete(exchange, CoreReplies.toDecide(resolve.gid(), reply));
            }
            case Command.Conclude conclude -> {
                // A failed XA branch turns a confirm into a cancel, as a missing Try does.
                Exchange<Response.ToDecide> exchange = invoke(conclude.gid(),
                        new Request.Decide(conclude.decision(), true));
                yield reply -> complete(exchange, CoreReplies.toDecide(conclude.gid(), reply));
            }
            case Command.OfResources other -> observed(other.gid());
            case Command.Prepare prepare -> observed(prepare.gid());
            case Command.RecordStep record -> observed(record.gid());
            case Command.Operate order when order.action() == Command.OperatorAction.SETTLE -> {
                Exchange<Response.ToSettle> exchange = invoke(order.gid(), new Request.Settle());
                yield reply -> complete(exchange, CoreReplies.toSettle(order.gid(), reply));
            }
            // The object of a history does not know these.
            case Command.Operate order -> reply -> {
            };
            case Command.Register register -> {
                if (register.joined()) {
                    joined.add(register.gid());
                }
                yield reply -> {
                };
            }
            case Command.OfWorkflow ofWorkflow -> reply -> {
            };
            case Command.Bind bind -> reply -> {
            };
            case Command.Answered answered -> reply -> {
            };
            case Command.AttemptFailed failed -> reply -> {
            };
            case Command.ErrorNoted noted -> reply -> {
            };
            case Command.WaitPlanned planned -> reply -> {
            };
            case Command.AttentionNeeded needed -> reply -> {
            };
            case Command.Heartbeat beat -> reply -> {
            };
            case Command.Boot boot -> reply -> {
            };
            case Command.HoldUnfinished hold -> reply -> {
            };
            case Command.Activate activate -> reply -> {
            };
            case Command.PutValue put -> reply -> {
            };
        };
    }

    /** A command that leaves the transaction undecided counts as a query for the state in its reply. */
    private Consumer<Reply> observed(String gid) {
        Consumer<@Nullable Transaction> query = asked(gid);
        return reply -> {
            if (reply instanceof Reply.Done done) {
                query.accept(done.transaction());
            } else if (reply instanceof Reply.Refused refused
                    && (refused.transaction() != null || refused.code() == ErrorCode.NOT_FOUND)) {
                query.accept(refused.transaction());
            }
        };
    }

    /** The response to a callback is a decision without a reply: it may take effect at any later time, or never. */
    void callbackAnswered(String gid, Decision decision) {
        invoke(gid, new Request.Decide(decision));
    }

    /** A query for a transaction has arrived at a node. The result receives what was found. */
    Consumer<@Nullable Transaction> asked(String gid) {
        Exchange<Response.ToQuery> exchange = invoke(gid, new Request.Query());
        return found -> complete(exchange, CoreReplies.toQuery(found));
    }

    private <R extends Response> Exchange<R> invoke(String gid, Request<R> request) {
        return history.invoke(gid, request, ++events);
    }

    private <R extends Response> void complete(Exchange<R> exchange, R response) {
        history.complete(exchange, response, ++events);
    }

    void judge() {
        switch (new LinearizabilityChecker().check(history)) {
            case Verdict.Ok ok -> {
            }
            case Verdict.Illegal illegal ->
                throw new Violation("G7 no order of the requests explains the answers about "
                        + illegal.gid() + System.lineSeparator() + illegal.explanation());
            case Verdict.TooBig tooBig ->
                throw new Violation("the history of " + tooBig.gid() + " is too big to judge: "
                        + tooBig.requests() + " requests");
        }
    }
}
