package io.holdfast.fence.internal.xa;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnmodifiedLocksTest {

    private static UnmodifiedLocks after(String statements) {
        UnmodifiedLocks locks = new UnmodifiedLocks(new AtomicLong()::incrementAndGet, () -> true);
        for (String sql : statements.split(";", -1)) {
            locks.observe(sql);
        }
        return locks;
    }

    @ParameterizedTest
    @ValueSource(strings = {"select 1 from account for update; insert into entry values (1)",
            "select 1 from account for update; insert into entry select * from account",
            "select 1 from account lock in share mode; update wallet set cents = 1",
            "SELECT 1 FROM shop.`account` FOR SHARE; update wallet set note = 'from account'",
            "update account set id = id where id = 1; insert into entry values (1)",
            "insert into account values (1) on duplicate key update id = id; select 1 from entry; insert into entry values (1)",
            "insert into entry select id from account for update",
            "select 1 from account for update; insert into account values (2)"})
    void aWriteUnderALockThatMayBeLostIsRefused(String statements) {
        assertThatThrownBy(after(statements)::requireNone).hasMessageContaining("[account] without modifying");
    }

    @ParameterizedTest
    @ValueSource(strings = {"select 1 from account for update",
            "select 1 from account for update; /* debit */ UPDATE `account` set cents = 1",
            "select 1 from account a join owner o for update; delete from shop.account",
            "select 1 from account for update; insert into account values (1) on duplicate key update cents = 1",
            "update account set version = version + 1; select 1 from entry for update; insert into entry values (1)",
            "insert into account values (1) on duplicate key update id = id; insert into entry values (1)",
            "insert into account values (1) on duplicate key update id = id; select 1 from account; update account set cents = 1",
            "update account set version = version + 1; insert into entry select id from account",
            "insert into entry select extract(year from now()) from dual",
            "update entry e join account a on a.id = e.account set e.done = 1, a.cents = 1",
            "delete from entry where id = 1",
            "select 'for update' from account; insert into entry values (1)",
            "select 1 from account for update; insert into entry values (1); {call debit(?)}"})
    void otherTrysAreAccepted(String statements) {
        assertThatCode(after(statements)::requireNone).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"insert into entry select id, 1 from account where status = 'open'",
            "update pot set cents = 1 where exists (select 1 from account where id = 1)",
            "update pot p join account a on a.id = p.account set p.cents = a.cents"})
    void soIsOneThatLocksWhatItReads(String statement) {
        assertThatThrownBy(after(statement)::requireNone).hasMessageContaining("reads [account]");
    }
}
