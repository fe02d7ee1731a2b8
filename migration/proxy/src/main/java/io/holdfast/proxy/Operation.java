package io.holdfast.proxy;

/** The requests of dtm's API, as far as the proxy treats them differently. */
enum Operation {
    NEW_GID,
    PREPARE,
    PREPARE_WORKFLOW,
    SUBMIT,
    ABORT,
    REGISTER_BRANCH,
    /** Reads one transaction or a list. */
    QUERY,
    /** An operator's command for one transaction. */
    COMMAND,
    CHANGE_TOPIC,
    /** Any engine can respond. */
    PING,
    OTHER;

    /** @param name the path below {@code /api/dtmsvr/}, or the name of a JSON-RPC or gRPC method */
    static Operation named(String name) {
        return switch (name) {
            case "newGid", "NewGid" -> NEW_GID;
            case "prepare", "Prepare" -> PREPARE;
            case "prepareWorkflow", "PrepareWorkflow" -> PREPARE_WORKFLOW;
            case "submit", "Submit" -> SUBMIT;
            case "abort", "Abort" -> ABORT;
            case "registerBranch", "registerTccBranch", "registerXaBranch", "RegisterBranch" -> REGISTER_BRANCH;
            case "query", "all" -> QUERY;
            case "forceStop", "resetNextCronTime" -> COMMAND;
            case "subscribe", "unsubscribe", "Subscribe", "Unsubscribe", "DeleteTopic" -> CHANGE_TOPIC;
            case "version" -> PING;
            default -> name.startsWith("topic/") ? CHANGE_TOPIC : OTHER;
        };
    }

    /** Returns whether this is a step of a transaction. Holdfast executes these idempotently. */
    boolean isTransactional() {
        return this == PREPARE || this == PREPARE_WORKFLOW || this == SUBMIT || this == ABORT
                || this == REGISTER_BRANCH;
    }
}
