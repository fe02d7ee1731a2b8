package io.holdfast.node.config;

import io.holdfast.config.Unit;

/** The form of the value of a setting. */
sealed interface Form {

    /** The default, as people would write it; empty for none. */
    String usual();

    static Form count(long standard, long least, long most) {
        return new Whole(Unit.COUNT, standard, least, most);
    }

    static Form millis(long standard, long least, long most) {
        return new Whole(Unit.MILLIS, standard, least, most);
    }

    static Form bytes(long standard, long least, long most) {
        return new Whole(Unit.BYTES, standard, least, most);
    }

    /** One value, taken as written. */
    record Text(String usual) implements Form {}

    /** A file or a directory. */
    record Place(String usual) implements Form {}

    /** Any number of values. */
    record Texts(String usual) implements Form {}

    /** Yes or no. */
    record Flag(boolean isOnByDefault) implements Form {

        Flag() {
            this(false);
        }
        @Override
        public String usual() {
            return Boolean.toString(isOnByDefault);
        }
    }

    /**
     * A whole number.
     *
     * @param most {@link Long#MAX_VALUE} for no bound
     */
    record Whole(Unit unit, long standard, long least, long most) implements Form {

        @Override
        public String usual() {
            return unit.show(standard);
        }

        boolean contains(long number) {
            return number >= least && number <= most;
        }

        String allowed() {
            return "a whole number "
                    + (most == Long.MAX_VALUE ? "of at least " + least : "from " + least + " to " + most)
                    + unit.alsoAllowed();
        }
    }
}
