package example.kafka;

/** The order has been rejected permanently. */
final class OrderRejectedException extends RuntimeException {
    OrderRejectedException(String id) {
        super("order " + id + " was rejected");
    }
}
