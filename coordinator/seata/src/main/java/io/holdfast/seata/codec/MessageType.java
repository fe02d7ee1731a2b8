package io.holdfast.seata.codec;

import org.jspecify.annotations.Nullable;

/** The messages that this server reads or writes, with the type codes of the request and of its response. */
public enum MessageType {
    BEGIN(1),
    BRANCH_COMMIT(3),
    BRANCH_ROLLBACK(5),
    COMMIT(7),
    ROLLBACK(9),
    BRANCH_REGISTER(11),
    BRANCH_REPORT(13),
    STATUS(15),
    REPORT(17),
    LOCK_QUERY(21),
    MERGED(59),
    REGISTER_TM(101),
    REGISTER_RM(103),
    UNREGISTER_RM(105),
    UNDO_LOG_DELETE(111);

    private static final MessageType[] ALL = values();

    final int requestCode;
    final int responseCode;

    MessageType(int requestCode) {
        this.requestCode = requestCode;
        this.responseCode = requestCode + 1;
    }

    static @Nullable MessageType ofRequest(int code) {
        for (MessageType type : ALL) {
            if (type.requestCode == code) {
                return type;
            }
        }
        return null;
    }
}
