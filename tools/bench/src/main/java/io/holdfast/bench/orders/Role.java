package io.holdfast.bench.orders;

/** How an application reaches the branches of its orders. */
public enum Role {
    LOCAL("local branches"),
    BATCHED("local branches whose Confirms take a list"),
    RELAYING("branches in another process, Trys relayed by the server"),
    JOINING("branches in another process that joins over HTTP");

    private final String description;

    Role(String description) {
        this.description = description;
    }

    String description() {
        return description;
    }
}
