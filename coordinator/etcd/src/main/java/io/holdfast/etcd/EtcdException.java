package io.holdfast.etcd;

/** etcd is unreachable or rejected a request. The message contains no credentials. */
public final class EtcdException extends Exception {

    EtcdException(String message) {
        super(message);
    }
}
