package io.holdfast.router.internal.dtm;

/** A subscription to a topic. */
public record DtmSubscriber(String url, String remark) {

    /** Returns the URL in a form that is equal on all engines: only Holdfast stores a gRPC address with a scheme. */
    public String address() {
        return url.replaceFirst("^grpc://", "");
    }
}
