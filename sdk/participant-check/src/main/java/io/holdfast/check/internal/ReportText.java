package io.holdfast.check.internal;

import io.holdfast.check.Manner;
import java.math.BigDecimal;

/** Formats values for the report. */
public final class ReportText {

    private ReportText() {
    }

    public static String amount(BigDecimal amount) {
        return amount.signum() == 0 ? "0" : amount.stripTrailingZeros().toPlainString();
    }

    /** The text that follows the name of a call. */
    static String suffix(Manner manner) {
        return switch (manner) {
            case HEARD -> "";
            case UNHEARD -> ", response lost";
            case CRASHED -> ", crash before the commit";
        };
    }
}
