package io.holdfast.seata.codec;

import java.util.List;
import java.util.regex.Pattern;

/** Encodes the bodies that the server sends. Thread-safe: no state. */
public final class Messages {

    /** The Go client cannot read longer errors. */
    private static final int MAX_ERROR_CHARS = 127;
    private static final Pattern NOT_ASCII = Pattern.compile("[^ -~]");

    private Messages() {
    }

    /** The version is that of the protocol's latest Seata server, because clients compare it with theirs. */
    public static byte[] registered(MessageType type) {
        return new FieldWriter().int16(type.responseCode).flag(true).text16("2.6.0").toBytes();
    }

    public static byte[] begun(String xid) {
        return success(MessageType.BEGIN).text16(xid).text16("").toBytes();
    }

    public static byte[] status(MessageType type, GlobalStatus status) {
        return success(type).constant(status).toBytes();
    }

    public static byte[] branchRegistered(long branchId) {
        return success(MessageType.BRANCH_REGISTER).int64(branchId).toBytes();
    }

    public static byte[] branchReported() {
        return success(MessageType.BRANCH_REPORT).toBytes();
    }

    public static byte[] lockable(boolean isLockable) {
        return success(MessageType.LOCK_QUERY).int16(isLockable ? 1 : 0).toBytes();
    }

    private static FieldWriter success(MessageType type) {
        return new FieldWriter().int16(type.responseCode).flag(true).int8(0);
    }

    /** Only for requests whose clients read the result code. Those of a commit, for example, read only the status. */
    public static byte[] failure(MessageType type, ExceptionCode code, String error) {
        String text = NOT_ASCII.matcher(error).replaceAll("?");
        FieldWriter out = new FieldWriter().int16(type.responseCode).flag(false)
                .text16(text.substring(0, Math.min(text.length(), MAX_ERROR_CHARS))).int8(code.code);
        return (switch (type) {
            case BEGIN -> out.text16("").text16("");
            case BRANCH_REGISTER -> out.int64(0);
            case BRANCH_REPORT -> out;
            case LOCK_QUERY -> out.int16(0);
            default -> throw new IllegalArgumentException("clients ignore the failure of " + type);
        }).toBytes();
    }

    /** The response to a merged request of a client before 2.3. */
    public static byte[] merged(List<byte[]> responses) {
        FieldWriter content = new FieldWriter().int16(responses.size());
        responses.forEach(content::raw);
        return new FieldWriter().int16(MessageType.MERGED.responseCode).bytes32(content.toBytes()).toBytes();
    }

    public static byte[] branchCall(boolean isCommit, String xid, long branchId, BranchType type, String resourceId,
            byte[] data) {
        return new FieldWriter()
                .int16((isCommit ? MessageType.BRANCH_COMMIT : MessageType.BRANCH_ROLLBACK).requestCode).text16(xid)
                .int64(branchId).constant(type).text16(resourceId).bytes32(data).toBytes();
    }

    public static byte[] undoLogDelete(String resourceId, int retentionDays) {
        return new FieldWriter().int16(MessageType.UNDO_LOG_DELETE.requestCode).constant(BranchType.AT)
                .text16(resourceId).int16(Math.min(retentionDays, Short.MAX_VALUE)).toBytes();
    }
}
