package io.holdfast.seata.codec;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Decodes the body of a frame. Thread-safe: no state. */
public final class MessageReader {

    private static final BranchStatus[] BRANCH_STATUSES = BranchStatus.values();
    private static final BranchType[] BRANCH_TYPES = BranchType.values();
    private static final GlobalStatus[] GLOBAL_STATUSES = GlobalStatus.values();

    private MessageReader() {
    }

    /** @throws ProtocolException if the body is malformed */
    public static Message read(byte[] body) {
        FieldReader in = new FieldReader(body);
        int code = in.int16();
        if (code == MessageType.BRANCH_COMMIT.responseCode || code == MessageType.BRANCH_ROLLBACK.responseCode) {
            return branchResponse(body);
        }
        MessageType type = MessageType.ofRequest(code);
        if (type == null) {
            return new Message.Unknown(code);
        }
        return switch (type) {
            case REGISTER_TM, REGISTER_RM -> registration(type, in);
            case UNREGISTER_RM -> new Message.Withdrawal(registration(type, in).resourceIds());
            case MERGED -> merged(in);
            default -> new Message.Single(request(type, in), body);
        };
    }

    private static Message.Registration registration(MessageType type, FieldReader in) {
        String version = in.text16();
        String application = in.text16();
        String group = in.text16();
        boolean hasAgent = in.text16().lines().anyMatch("holdfast-agent=1"::equals);
        String resources = type == MessageType.REGISTER_TM ? "" : in.text32();
        return new Message.Registration(type, version, application, group, hasAgent,
                resources.isEmpty() ? List.of() : List.of(resources.split(",", -1)));
    }

    private static Message merged(FieldReader in) {
        in.int32();
        List<Message.Single> requests = new ArrayList<>();
        for (int count = in.int16(); count > 0; count--) {
            int start = in.position();
            int code = in.int16();
            MessageType type = MessageType.ofRequest(code);
            if (type == null) {
                throw new ProtocolException("a merged request contains the unknown type " + code);
            }
            requests.add(new Message.Single(request(type, in), in.since(start)));
        }
        List<Integer> ids = new ArrayList<>();
        if (in.remaining() > 0) {
            requests.forEach(request -> ids.add(in.int32()));
        }
        return new Message.Merged(requests, ids);
    }

    private static Request request(MessageType type, FieldReader in) {
        return switch (type) {
            case BEGIN -> new Request.Begin(in.int32(), in.text16());
            case COMMIT, ROLLBACK, STATUS -> new Request.OfXid(type, xid(in));
            case REPORT -> new Request.Report(xid(in), in.constant(GLOBAL_STATUSES));
            case BRANCH_REGISTER, LOCK_QUERY -> new Request.OfResource(type, in.text16(), in.constant(BRANCH_TYPES),
                    in.text16(), in.text32(), in.bytes32());
            case BRANCH_REPORT -> branchReport(in);
            case BRANCH_COMMIT, BRANCH_ROLLBACK, UNDO_LOG_DELETE, MERGED, REGISTER_TM, REGISTER_RM, UNREGISTER_RM ->
                throw new ProtocolException("a client cannot send " + type + " here");
        };
    }

    /** The extra data that follows is unused. */
    private static String xid(FieldReader in) {
        String xid = in.text16();
        in.text16();
        return xid;
    }

    private static Request branchReport(FieldReader in) {
        String xid = in.text16();
        long branchId = in.int64();
        BranchStatus status = in.constant(BRANCH_STATUSES);
        in.text16();
        byte[] data = in.bytes32();
        in.int8();
        return new Request.BranchReport(xid, branchId, status, data);
    }

    /** The Go client writes the length of an error in one byte instead of two. */
    private static Message branchResponse(byte[] body) {
        try {
            return branchResponse(body, FieldReader::text16);
        } catch (ProtocolException e) {
            return branchResponse(body, FieldReader::text8);
        }
    }

    private static Message branchResponse(byte[] body, Function<FieldReader, String> errorText) {
        FieldReader in = new FieldReader(body);
        boolean isCommit = in.int16() == MessageType.BRANCH_COMMIT.responseCode;
        boolean hasFailed = !in.flag();
        String error = hasFailed ? errorText.apply(in) : "";
        in.int8();
        String xid = in.text16();
        long branchId = in.int64();
        BranchStatus status = in.constant(BRANCH_STATUSES);
        if (hasFailed && in.remaining() > 0) {
            throw new ProtocolException("a branch response has trailing bytes");
        }
        return new Message.BranchResponse(isCommit, xid, branchId, hasFailed ? BranchStatus.UNKNOWN : status, error);
    }
}
