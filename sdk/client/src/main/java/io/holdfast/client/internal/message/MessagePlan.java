package io.holdfast.client.internal.message;

import io.holdfast.api.internal.SignalAddress;
import io.holdfast.client.Message;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.NewBranch;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.payload.Payloads;
import io.holdfast.client.internal.plan.CallList;
import io.holdfast.client.internal.plan.Capture;
import io.holdfast.client.internal.plan.Steps;
import io.holdfast.client.internal.thread.Restriction;
import io.holdfast.client.internal.thread.Scope;
import io.holdfast.client.internal.transaction.ClientContext;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A message and the choice of its gid. That is unique, unless it is explicit, or a branch sends the message outside the transaction of its
 * fence.
 */
final class MessagePlan extends CallList<Message> implements Message {

    private final CommitCheck commits;
    /** The first action, if the message starts with a signal. */
    private @Nullable NewBranch signal;
    private Duration delay = Duration.ZERO;

    MessagePlan(ClientContext client, CommitCheck commits) {
        super(client);
        this.commits = commits;
    }

    @Override
    public Message self() {
        return this;
    }

    @Override
    public void check(Capture.Call call) {
        Steps.check(call, "a message");
    }

    Message startingWith(SignalAddress to, byte[] payload) {
        signal = new NewBranch("signal", to.toString(), payload, List.of(), NewBranch.Role.SIGNAL);
        return this;
    }

    @Override
    protected List<NewBranch> actions(String id, List<String> first) {
        if (signal == null) {
            return super.actions(id, first);
        }
        List<NewBranch> actions = new ArrayList<>(List.of(signal.after(first)));
        if (!stages.isEmpty()) {
            actions.addAll(super.actions(id, List.of(signal.branchId())));
        }
        return actions;
    }

    @Override
    protected void addTo(MessageDigest digest) {
        if (signal != null) {
            digest.update((signal.address() + "\n").getBytes(StandardCharsets.UTF_8));
            digest.update(Payloads.canonical(signal.payload()));
        }
        if (!delay.isZero()) {
            // Not its length, which differs in a retry if it is computed from a due time.
            digest.update("delayed".getBytes(StandardCharsets.UTF_8));
        }
    }

    @Override
    public Message delay(Duration time) {
        delay = Link.delayOf(time);
        return this;
    }

    @Override
    public Duration delay() {
        return delay;
    }

    @Override
    public String send() {
        return commits.framework().send(writer());
    }

    @Override
    public String send(Connection transaction) throws SQLException {
        MarkerWriter writer = writer();
        if (transaction.getAutoCommit()) {
            throw new IllegalStateException("a message requires a database transaction, but the connection is in"
                    + " auto-commit mode. Call setAutoCommit(false) before the first statement");
        }
        return writer.sendOn(transaction);
    }

    private MarkerWriter writer() {
        begin();
        Restriction.requireNone("a message is sent");
        markIfAfterCommit();
        if (listening != null) {
            // The application handles a rejection, so no operator has to.
            markAsSaga();
        }
        return new MarkerWriter(commits, this, Duration.ZERO) {
            @Override
            OutgoingMessage mark(Connection transaction) throws SQLException {
                if (hasUniqueGid()) {
                    return withUniqueGid(gidFor(null), transaction);
                }
                if (!(Scope.current() instanceof BranchScope branch)) {
                    return withReusedGid(gidFor(null), transaction);
                }
                OutgoingMessage message = gid == null
                        ? withDerivedGid(this, branch, transaction)
                        : withReusedGid(gidFor(null), transaction);
                branch.sent(message.gid(),
                        message.hasOwnMarker() && commits.markers().isTransactionOfBranch(transaction));
                return message;
            }

            @Override
            String conflict() {
                return "This message would never be delivered: give each message its own gid. If a release changed"
                        + " the payload, keep the previous release running until this operation completes";
            }
        };
    }

    private OutgoingMessage withDerivedGid(MarkerWriter writer, BranchScope branch, Connection transaction)
            throws SQLException {
        String digest = withTenants(branch, digest());
        BranchScope.Position position = branch.nextMessageGid(digest);
        try {
            String prefix = inListenersTenant(branch, position.gid()).qualified() + "-";
            OutgoingMessage message = commits.markers().isTransactionOfBranch(transaction)
                    ? writer.withUniqueGid(prefix + Long.toHexString(UUID.randomUUID().getLeastSignificantBits()),
                            transaction)
                    : writer.withReusedGid(prefix + digest, transaction);
            return message.releasing(position.release());
        } catch (SQLException | RuntimeException e) {
            position.release().run();
            throw e;
        }
    }
}
