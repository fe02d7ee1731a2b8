package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Ordinary statements have the same results, effects and rollbacks with the agent as without it. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class AgentAtTransparencyIT {

    private static final String REFUSED = "refused";

    private final Dialect dialect;

    AgentAtTransparencyIT(Dialect dialect) {
        this.dialect = dialect;
    }

    /** Each database and client version refuses some of them. */
    @ParameterizedTest
    @ValueSource(strings = {
            "prepare update $t set amount = ? where id = ?|set 5 1|update|set 6 2|execute",
            "prepare update $t set amount = amount where amount > ?|set 0|update",
            "prepare update $t set amount = 0 where id = ?|set 9|update",
            "prepare update $t set amount = 0|update",
            "prepare update $t set code = ? where code in (?, ?) or amount < ?|set null a b 0|update",
            "prepare update $t set amount = amount + ? where id = ?|add 1 1|add 2 2|add 3 9|batch|batch",
            "prepare update $t set amount = amount + ? where id = ?|add 1 1|add 2 1|add 3 2|batch",
            "prepare update $t set amount = 0 where amount > ? order by id desc limit 1|set 0|update",
            "prepare update $t set amount = 10 where amount > ? limit ?|set 0 2|update",
            "prepare update $t x join $tj y on x.id = y.item set x.amount = 0 where y.id > ?|set 0|update",
            "prepare update $t x join $tj y on x.id = y.item set x.amount = 0, y.note = 1 where y.id > ?|set 0|update",
            "prepare update $t set amount = 0 where exists (select 1 from $tj where item = $t.id)|update",
            "prepare update $t set amount = (select max(id) from $tj) where id = (select min(item) from $tj)|update",
            "prepare update $t set amount = 0 where id in (select item from $tj)|update",
            "prepare update $t set amount = 1 where id = ? returning amount|set 1|query",
            "prepare delete from $t where id = ?|set 1|update|set 9|update",
            "prepare delete from $t where id = ?|add 1|add 1|add 2|batch",
            "prepare delete from $t where amount > ? order by id limit 1|set 0|update",
            "prepareWithKeys insert into $t (code) values (?)|set c|update|keys",
            "prepareWithKeys insert into $t (code) values (?)|add c|add d|batch|keys",
            "prepare insert into $t (id, code) values (?, ?), (?, ?)|set 3 c 4 d|update",
            "prepareWithKeys insert ignore into $t (code) values (?), (?)|set c null|update|keys",
            "prepareWithKeys insert into $t (code) values (?) on conflict do nothing|add c|add null|batch|keys",
            "prepareWithKeys insert into $t (code) values (?) on duplicate key update amount = 1|set c|update|keys",
            "prepare select amount from $t where id = ? for update|set 1|query|set 2|query",
            "prepare select replace(code, 'a', 'x') from $t order by id|query",
            "create|updateText update $t set amount = 1 where id = 1|updateText delete from $t where id = 2",
            "create|addText update $t set amount = 1 where id = 1|addText update $t set amount = 2 where id > 0|batch"})
    void scriptBehavesAsWithoutTheAgent(String script) throws Exception {
        for (String mode : List.of("begin", "autoCommit")) {
            String[] lines = (mode + "|" + script + "|commit").split("\\|", -1);
            List<Object> expected = observe(new ScriptedTable(dialect), lines);
            if (!expected.contains(REFUSED)) {
                assertThat(observe(new ScriptedTable(dialect, Application.WITH_AGENT), lines)).as(mode)
                        .isEqualTo(expected);
            }
        }
    }

    private static List<Object> observe(ScriptedTable table, String... script) throws Exception {
        table.execute("create table $tj (id int primary key, item int, note int)",
                "insert into $tj values (1, 1, 0), (2, 1, 0)");
        String xid = table.application.begin();
        List<Object> observations = new ArrayList<>();
        try {
            observations.add(table.run(xid, script));
        } catch (ClientException e) {
            observations.add(REFUSED);
        }
        observations.add(table.rows());
        table.rollBack(xid);
        observations.add(table.rows());
        return observations;
    }
}
