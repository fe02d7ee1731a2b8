package io.holdfast.examples.fault;

import java.util.Arrays;
import java.util.Locale;

/** Intentional bugs that test whether the verifier finds them. */
public enum PlantedBug {
    /** None. */
    NONE,
    /** Pay: some Confirms take effect twice in their local transaction. */
    DOUBLE_CONFIRM,
    /** Pay: Cancel pays back even without a Try, because it does not use the fence. */
    NO_FENCE_CANCEL,
    /** Pay: no operation of the service uses the fence. */
    NO_FENCE,
    /** Pay: Cancel reserves the amount again instead of releasing it. */
    CANCEL_TRIES_AGAIN,
    /** Pay: Confirm reads the merchant's balance and writes it back later, overwriting changes in between. */
    LOST_UPDATE,
    /** Pay: compensations pay the amount to another user, so that every sum is correct. */
    WRONG_REFUND,
    /** Order: no operation of the service uses the fence. */
    ORDER_WITHOUT_FENCE,
    /** Stock: Try and action take goods without checking whether any are left. */
    STOCK_WITHOUT_CHECK,
    /** Stock: Confirm reports success, and does nothing. */
    CONFIRM_DOES_NOTHING,
    /** Coupon: Cancel uses the coupon instead of unlocking it. */
    COUPON_CANCEL_BURNS,
    /** Gateway: one branch is tried but never registered, so it is never confirmed or cancelled. */
    GATEWAY_FORGETS_A_BRANCH,
    /** Gateway: a repeated request becomes a second transaction. */
    GATEWAY_PLACES_TWICE;

    private final String optionName = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** The name on the command line, for example {@code double-confirm}. */
    public String optionName() {
        return optionName;
    }

    /** The names of all bugs on the command line. */
    public static String[] optionNames() {
        return Arrays.stream(values()).map(PlantedBug::optionName).toArray(String[]::new);
    }

    /** @param optionName one of {@link #optionNames()} */
    public static PlantedBug ofOption(String optionName) {
        return valueOf(optionName.toUpperCase(Locale.ROOT).replace('-', '_'));
    }
}
