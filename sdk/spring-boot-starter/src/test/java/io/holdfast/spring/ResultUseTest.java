package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.spring.internal.analysis.ResultUse;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.Assert;

/** What counts as a decision on an update count before the commit. */
class ResultUseTest {

    private static final Logger LOG = LoggerFactory.getLogger(ResultUseTest.class);

    record Response(boolean isSuccess) {
        static Response of(int rows) {
            return new Response(rows > 0);
        }
    }

    private final List<Object> sent = new ArrayList<>();
    private boolean isExamined;
    private boolean isOutcomeDiscarded;
    private final IntSupplier update = (IntSupplier) Proxy.newProxyInstance(getClass().getClassLoader(),
            new Class<?>[]{IntSupplier.class}, (proxy, method, arguments) -> {
                isExamined = ResultUse.isExaminedInTransaction();
                isOutcomeDiscarded = ResultUse.isOutcomeDiscarded();
                return 0;
            });

    private boolean examines(Supplier<?> sender) {
        var unused = new TransactionTemplate(new DataSourceTransactionManager(Databases.fresh()))
                .execute(status -> sender.get());
        return isExamined;
    }

    private int returnsCount() {
        int rows = update.getAsInt();
        sent.add("message");
        return rows;
    }

    private boolean returnsComparison() {
        int rows = update.getAsInt();
        sent.add("message");
        return rows == 1;
    }

    private boolean returnsEarly() {
        if (update.getAsInt() == 0) {
            return false;
        }
        sent.add("message");
        return true;
    }

    @Test
    void aCountThatOnlyLeavesTheTransactionIsNotExamined() {
        assertThat(examines(() -> returnsCount())).isFalse();
        assertThat(examines(() -> returnsComparison())).isFalse();
        assertThat(examines(() -> Response.of(returnsCount()))).isFalse();
        assertThat(examines(() -> List.of(new Response(returnsComparison()), "saved"))).isFalse();
        assertThat(examines(() -> {
            int total = 0;
            for (int i = 0; i < 2; i++) {
                total += update.getAsInt();
            }
            return total;
        })).isFalse();
    }

    @Test
    void neitherIsOneThatIsOnlyCheckedForNull() {
        assertThat(examines(() -> {
            Assert.notNull(update.getAsInt(), "the row was not updated");
            return "sent";
        })).isFalse();
    }

    @Test
    void neitherIsOneWhoseVariableIsTestedForAnotherValue() {
        assertThat(examines(() -> {
            for (String item : List.of("tea")) {
                sent.add(item);
            }
            int rows = update.getAsInt();
            return rows;
        })).isFalse();
        assertThat(examines(() -> {
            int rows = update.getAsInt();
            LOG.debug("rows: {}", rows);
            rows = sent.size();
            return rows == 0 ? "none" : "some";
        })).isFalse();
    }

    @Test
    void aLaterVariableInTheSameSlotIsAnotherOne() {
        assertThat(examines(() -> {
            for (int i = 0; i < 1; i++) {
                int rows = update.getAsInt();
                LOG.debug("rows: {}", rows);
            }
            for (int i = 0; i < 1; i++) {
                int size = sent.size();
                if (size == 0) {
                    sent.add("message");
                }
            }
            return sent;
        })).isFalse();
        assertThat(examines(() -> {
            for (int i = 0; i < 1; i++) {
                int rows = update.getAsInt();
                if (rows > 0) {
                    break;
                }
            }
            String note = "order";
            List<String> order = List.of(note);
            sent.remove(order);
            return sent;
        })).isTrue();
        assertThat(examines(() -> {
            int rows;
            if (sent.size() < 100) {
                rows = update.getAsInt();
            } else {
                rows = 0;
            }
            return rows == 0 ? "none" : "some";
        })).isTrue();
    }

    @Test
    @SuppressWarnings("UnusedVariable")
    void soIsOneAfterAnUnusedVariableAtTheEndOfABlock() {
        assertThat(examines(() -> {
            if (sent.size() < 100) {
                int rows = update.getAsInt();
            }
            int size = sent.size();
            return size == 0 ? "none" : "some";
        })).isFalse();
        assertThat(examines(() -> {
            int rows;
            try {
                rows = update.getAsInt();
            } catch (IllegalStateException e) {
                rows = 0;
            }
            return rows == 0 ? "none" : "some";
        })).isTrue();
    }

    private Boolean save() {
        return update.getAsInt() > 0;
    }

    private Boolean saveAndNote() {
        boolean isSaved = update.getAsInt() > 0;
        if (isSaved) {
            sent.add("note");
        }
        return isSaved;
    }

    @Test
    void aBoxedResultCanBeExamined() {
        assertThat(examines(() -> {
            saveAndNote();
            return sent.add("message");
        })).isFalse();
        assertThat(examines(() -> save() ? "saved" : "repeated")).isTrue();
    }

    @Test
    void neitherIsOneThatIsOnlyLogged() {
        assertThat(examines(() -> {
            boolean isSaved = update.getAsInt() > 0;
            LOG.debug("saved: {}, messages: {}, {}", isSaved, // The statement continues.
                    sent.size(), sent);
            LOG.debug("saved: " + isSaved);
            return sent.add("message");
        })).isFalse();
    }

    @Test
    void aDecisionInTheTransactionIsAnExamination() {
        assertThat(examines(() -> returnsEarly())).isTrue();
        assertThat(examines(() -> returnsComparison() ? "saved" : String.valueOf(sent.size()))).isTrue();
        assertThat(examines(() -> {
            int rows = update.getAsInt();
            LOG.debug("rows: {}", rows);
            if (rows > 0) {
                sent.add("message");
            }
            return rows;
        })).isTrue();
        assertThat(examines(() -> {
            int total = 0;
            for (int i = 0; i < 2; i++) {
                total += update.getAsInt();
            }
            return total == 2 && sent.add("message");
        })).isTrue();
        assertThat(examines(() -> {
            int rows = -1;
            while (rows < 0) {
                rows = update.getAsInt();
            }
            return sent;
        })).isTrue();
        assertThat(examines(() -> {
            sent.add(update.getAsInt());
            return sent;
        })).isTrue();
    }

    private Response debit() {
        if (update.getAsInt() == 0) {
            return new Response(false);
        }
        return new Response(true);
    }

    private Response charge() {
        return debit();
    }

    @Test
    void theCallerOfAHelperMayDiscardItsResultObject() {
        assertThat(examines(() -> {
            charge();
            return sent.add("message");
        })).isTrue();
        assertThat(isOutcomeDiscarded).isTrue();

        assertThat(examines(() -> {
            Response response = charge();
            return response.isSuccess() ? "sent" : "skipped";
        })).isTrue();
        assertThat(isOutcomeDiscarded).isFalse();
        assertThat(examines(() -> charge())).isTrue();
        assertThat(isOutcomeDiscarded).isFalse();
    }
}
