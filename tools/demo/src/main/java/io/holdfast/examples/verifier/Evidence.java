package io.holdfast.examples.verifier;

import io.holdfast.examples.participant.MallService;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The only data that the verifier may use: the databases of the business and the records of the clients. It uses no data of the product.
 *
 * @param orderUrl  JDBC URL of the order database
 * @param payUrl    JDBC URL of the pay database
 * @param stockUrl  JDBC URL of the stock database, which must be PostgreSQL: the verifier uses temporary tables there
 * @param couponUrl JDBC URL of the coupon database
 * @param redisPort port of the Redis with the hot goods; null if the stock database has them
 * @param journal   the clients' journal
 */
public record Evidence(String orderUrl, String payUrl, String stockUrl, String couponUrl, @Nullable Integer redisPort,
        Path journal) {
    /** The JDBC URL of a service's database. */
    public String url(MallService service) {
        return switch (service) {
            case ORDER -> orderUrl;
            case PAY -> payUrl;
            case STOCK -> stockUrl;
            case COUPON -> couponUrl;
        };
    }
}
