package io.holdfast.test;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.api.OngoingException;
import io.holdfast.api.RejectedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The steps of a journey, and a participant for each that notes what it was told. */
final class Trip {

    private boolean isAnswered;
    final List<String> told = new CopyOnWriteArrayList<>();

    @Branch("flight")
    interface Flight {
        @Action
        void book(int seats);

        @Compensate
        void cancel(int seats);
    }

    @Branch("hotel")
    interface Hotel {
        @Action
        void book(int rooms);

        @Compensate
        void cancel(int rooms);
    }

    final class Airline implements Flight {
        @Override
        public void book(int seats) {
            told.add("book " + seats + " seats");
        }

        @Override
        public void cancel(int seats) {
            told.add("cancel " + seats + " seats");
        }
    }

    final class Inn implements Hotel {
        @Override
        public void book(int rooms) {
            if (rooms == 7 && !isAnswered) {
                told.add("asked for 7 rooms");
                isAnswered = true;
                throw new OngoingException(Duration.ofMinutes(10));
            }
            if (rooms > 9) {
                throw new RejectedException("full", "only 9 rooms");
            }
            told.add("book " + rooms + " rooms");
        }

        @Override
        public void cancel(int rooms) {
            told.add("cancel " + rooms + " rooms");
        }
    }
}
