package io.holdfast.tests.generated;

import io.holdfast.api.Operation;

/** The money in an account, relative to the start. */
record Balance(long free, long held, long spent) {

    /** The first half of an operation: where it takes the amount from. */
    static Balance debit(Operation operation, long amount) {
        return switch (operation) {
            case TRY, ACTION -> new Balance(-amount, 0, 0);
            case CONFIRM, CANCEL -> new Balance(0, -amount, 0);
            case COMPENSATE -> new Balance(0, 0, -amount);
        };
    }

    /** The second half: where it puts it. */
    static Balance credit(Operation operation, long amount) {
        return switch (operation) {
            case TRY -> new Balance(0, amount, 0);
            case CONFIRM, ACTION -> new Balance(0, 0, amount);
            case CANCEL, COMPENSATE -> new Balance(amount, 0, 0);
        };
    }

    Balance plus(Balance other) {
        return new Balance(free + other.free, held + other.held, spent + other.spent);
    }

    @Override
    public String toString() {
        return "(free " + free + ", held " + held + ", spent " + spent + ")";
    }
}
