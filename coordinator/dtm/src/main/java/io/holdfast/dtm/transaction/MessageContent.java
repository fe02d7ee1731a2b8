package io.holdfast.dtm.transaction;

import io.holdfast.core.Attributes.Header;
import io.holdfast.core.Branch;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Transaction;
import io.holdfast.dtm.format.DtmHeaders;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/** Distinguishes a repeated request for a message from another message with the same gid, which would never be delivered. */
final class MessageContent {

    private MessageContent() {
    }

    /** Identifies the steps of a request, before topics are resolved. It is stored, so the computation must not change. */
    static long fingerprint(List<BranchSpec> steps) {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
        for (BranchSpec step : steps) {
            for (byte[] part : List.of(step.forwardUrl().getBytes(StandardCharsets.UTF_8), step.payload().bytes())) {
                digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(part.length).array());
                digest.update(part);
            }
        }
        return ByteBuffer.wrap(digest.digest()).getLong() | 1;
    }

    /** Whether a request refers to the stored message. A request without steps refers to it by its gid alone. */
    static boolean matches(Transaction stored, Command.Begin request) {
        long known = fingerprint(stored.terms().kindTerms());
        return request.branches().isEmpty() || (known == 0
                ? matches(stored.branches(), request.branches())
                : known == fingerprint(request.kindTerms()));
    }

    /** Whether the callback would send the stored message as a repeated prepare expects. Instances of one sender may have different hosts. */
    static boolean isPreparedAs(Transaction stored, Command.Begin request) {
        return stored.terms().kindTerms() instanceof KindTerms.Message first
                && request.kindTerms() instanceof KindTerms.Message again
                && (again.callback().url().isEmpty()
                        || withoutHost(again.callback()).equals(withoutHost(first.callback())))
                && (again.delayMillis() == 0 || again.delayMillis() == first.delayMillis())
                && (request.branches().isEmpty() && DtmHeaders.areOmitted(request.attributes().headers())
                        || DtmHeaders.areSentBy(stored, request.attributes().headers()));
    }

    /** Whether a sent message is delivered as a repeated submit expects. A submit may omit only the options that a prepare has set. */
    static boolean isSubmittedAs(Transaction stored, Command.Begin request) {
        if (!(stored.terms().kindTerms() instanceof KindTerms.Message first
                && request.kindTerms() instanceof KindTerms.Message again)) {
            return false;
        }
        boolean mayOmit = request.branches().isEmpty() || !first.callback().url().isEmpty();
        List<Header> headers = request.attributes().headers();
        return (mayOmit && DtmHeaders.areOmitted(headers) || DtmHeaders.areSentBy(stored, headers))
                && (again.delayMillis() > 0 || first.dueWallMillis() == 0 || mayOmit && first.delayMillis() > 0);
    }

    private static String withoutHost(Callback callback) {
        return callback.url().replaceFirst("//[^/?]*", "//");
    }

    static long fingerprint(KindTerms terms) {
        return terms instanceof KindTerms.Message message ? message.fingerprint() : 0;
    }

    /** Earlier rules stored no fingerprint, and only the subscribers of a topic. */
    private static boolean matches(List<Branch> stored, List<BranchSpec> steps) {
        int index = 0;
        for (BranchSpec step : steps) {
            int first = index;
            while (index < stored.size() && belongsTo(stored.get(index), step)) {
                index++;
            }
            if (index == first) {
                return false;
            }
        }
        return index == stored.size();
    }

    private static boolean belongsTo(Branch branch, BranchSpec step) {
        return DtmTopics.isNamedBy(step)
                ? (branch.branchId() + "-").startsWith(step.branchId() + "-") && branch.hasPayload(step.payload())
                : branch.sameAs(step);
    }
}
