package io.holdfast.agent.xa;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.agent.sql.Tokens;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharedLocksTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | insert into line select id from invoice
            true  | insert into line select 1 from dual where exists (select 1 from invoice) for update
            true  | insert into line select id from (select id from invoice) d for update
            true  | insert into line select id from a union select id from b for update
            true  | update line join invoice using (id) set amount = 1
            true  | delete line from line, invoice where line.id = invoice.id
            true  | set @total = (select total from invoice)
            false | insert into line select id from invoice join customer using (id) for update
            false | insert into line select extract(day from now()) from dual
            false | update line set a = 1, b = (select total from invoice for update)
            false | update line force index (a, b) set amount = 1
            false | delete from line order by a, b limit 1
            false | select id from line where id in (select id from invoice)
            """)
    void findsImplicitLocks(boolean isShared, String sql) {
        assertThat(SharedLocks.areTakenBy(Tokens.split(sql, false).getFirst())).isEqualTo(isShared);
    }
}
