package io.holdfast.config;

/** The identity behind a request, and the operations that it is granted. */
public sealed interface Caller {

    boolean may(OperationClass operation);

    /** Has no valid credentials. */
    record Anonymous() implements Caller {
        @Override
        public boolean may(OperationClass operation) {
            return operation == OperationClass.HEALTH;
        }
    }

    /** Connects from a trusted network without credentials, directly or through a follower. */
    record TrustedPeer() implements Caller {
        @Override
        public boolean may(OperationClass operation) {
            return operation == OperationClass.HEALTH || operation == OperationClass.TRANSACTION;
        }
    }

    /** Has sent the token, or calls a loopback listener that has none. */
    record Administrator() implements Caller {
        @Override
        public boolean may(OperationClass operation) {
            return true;
        }
    }
}
