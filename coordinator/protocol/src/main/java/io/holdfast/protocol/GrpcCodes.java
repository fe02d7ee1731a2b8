package io.holdfast.protocol;

import io.grpc.Status;
import io.holdfast.api.ErrorCode;

/** Maps error codes to gRPC statuses. The table in docs/reference/errors.md has the same content; a test compares them. */
public final class GrpcCodes {

    private GrpcCodes() {
    }

    /** The status of an error of a command. */
    public static Status.Code of(ErrorCode code) {
        return switch (code) {
            case INVALID, ADDRESS_NOT_ALLOWED, UNKNOWN_MODE, TOO_LARGE -> Status.Code.INVALID_ARGUMENT;
            case UNAUTHENTICATED -> Status.Code.UNAUTHENTICATED;
            case FORBIDDEN -> Status.Code.PERMISSION_DENIED;
            case NOT_FOUND -> Status.Code.NOT_FOUND;
            case WRONG_STATE, DECISION_CONFLICT, TOO_LATE -> Status.Code.FAILED_PRECONDITION;
            case MODE_CONFLICT, BUSINESS_KEY_CONFLICT, BRANCH_CONFLICT -> Status.Code.ALREADY_EXISTS;
            case OVERLOADED -> Status.Code.RESOURCE_EXHAUSTED;
            case UNSUPPORTED -> Status.Code.UNIMPLEMENTED;
            case DRAINING, NO_LEADER -> Status.Code.UNAVAILABLE;
            // The command may have been carried out; gRPC uses this status for that case.
            case UNKNOWN_OUTCOME -> Status.Code.DEADLINE_EXCEEDED;
        };
    }

    /** The same for every code that an error body may have, including codes that no command returns. */
    public static Status.Code of(String wireName) {
        for (ErrorCode code : ErrorCode.values()) {
            if (code.wireName().equals(wireName)) {
                return of(code);
            }
        }
        return wireName.equals("starting") || wireName.equals("unavailable")
                ? Status.Code.UNAVAILABLE
                : Status.Code.INTERNAL;
    }
}
