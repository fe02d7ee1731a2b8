package io.holdfast.examples.participant;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The contents of an order: the body of every call to a participant.
 *
 * @param requestId  the client's own id of the request
 * @param userId     the buyer
 * @param merchantId the account that receives the money
 * @param skuId      the item
 * @param qty        the number of pieces
 * @param amountCent the price for the buyer: quantity times price, less the coupon
 * @param couponId   the coupon, or null
 */
public record OrderTicket(String requestId, long userId, String merchantId, long skuId, int qty, long amountCent,
        @Nullable String couponId) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The account that pays. */
    public String payer() {
        return account(userId);
    }

    /** The account of a user. */
    public static String account(long userId) {
        return "user-" + userId;
    }

    public String toJson() {
        try {
            return JSON.writeValueAsString(this);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a record of strings and numbers is always JSON", e);
        }
    }

    static OrderTicket fromJson(byte[] json) throws IOException {
        return JSON.readValue(json, OrderTicket.class);
    }
}
