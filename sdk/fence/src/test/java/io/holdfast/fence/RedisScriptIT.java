package io.holdfast.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.testkit.component.RedisServer;
import io.holdfast.testkit.fence.FenceVectors.Stock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What only the script of docs/guides/implementing-a-fence.md does. */
class RedisScriptIT {
    private final String gid = Participant.newGid();
    private RedisShop shop;

    @BeforeEach
    void open() throws Exception {
        RedisServer.require();
        shop = new RedisShop(new ParticipantsPage());
        shop.fill(new Stock(5, 0, 0));
    }

    @Test
    void confirmAndCancelMoveWhatTryHeldWhateverTheyCarry() throws Exception {
        shop.run(gid, "01", "try", "2");
        shop.run(gid, "02", "try", "1");
        assertThat(shop.run(gid, "01", "confirm", "1")).isEqualTo("RAN");
        assertThat(shop.run(gid, "02", "cancel", "4")).isEqualTo("RAN");
        assertThat(shop.stock()).isEqualTo(new Stock(3, 0, 2));
    }

    @Test
    void aHoldIsNeverForgottenAndAFinishedMarkIsAfterItsTime() throws Exception {
        shop.run(gid, "01", "try", "1");
        assertThat(shop.secondsToLive(gid, "01")).isEqualTo(-1);
        shop.run(gid, "01", "cancel", "1");
        shop.run(gid, "02", "cancel", "1");
        assertThat(shop.secondsToLive(gid, "01")).isPositive().isLessThanOrEqualTo(RedisShop.KEEP_SECONDS);
        assertThat(shop.secondsToLive(gid, "02")).isPositive();
        shop.run(gid, "03", "action", "1");
        assertThat(shop.secondsToLive(gid, "03")).isEqualTo(-1);
        shop.run(gid, "04", "cancel", "1", "0");
        assertThat(shop.secondsToLive(gid, "04")).isEqualTo(-1);
    }

    @Test
    void aMalformedCallIsRefusedAndLeavesNothing() throws Exception {
        for (String pieces : new String[]{"-1", "0", "1.5", "nan", "inf", "many", "2.0", "01", "1e3",
                "9007199254740993"}) {
            assertThatThrownBy(() -> shop.run(gid, "01", "try", pieces)).hasMessageContaining("malformed call");
        }
        for (String seconds : new String[]{"-1", "0.5", "long", "99999999999999999"}) {
            assertThatThrownBy(() -> shop.run(gid, "01", "cancel", "1", seconds))
                    .hasMessageContaining("malformed call");
        }
        assertThatThrownBy(() -> shop.run(gid, "01", "steal", "1")).hasMessageContaining("malformed call");
        assertThat(shop.secondsToLive(gid, "01")).isEqualTo(-2);
        assertThat(shop.stock()).isEqualTo(new Stock(5, 0, 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0", "\"0\"", "00", "much", "9007199254740991", "9223372036854775807"})
    void anAmountThatCannotBeCountedOnMovesNothing(String held) throws Exception {
        shop.set("held", held);
        assertThatThrownBy(() -> shop.run(gid, "01", "try", "2")).hasMessageContaining("free, held");
        assertThat(shop.get("free")).isEqualTo("5");
        assertThat(shop.get("held")).isEqualTo(held);
        assertThat(shop.secondsToLive(gid, "01")).isEqualTo(-2);
    }

    @Test
    void theGreatestAmountIsExact() throws Exception {
        shop.set("free", "9007199254740991");
        assertThat(shop.run(gid, "01", "try", "9007199254740991")).isEqualTo("RAN");
        assertThat(shop.run(gid, "01", "confirm", "1")).isEqualTo("RAN");
        assertThat(shop.stock()).isEqualTo(new Stock(0, 0, 9_007_199_254_740_991L));
    }

    @Test
    void aServerWithoutMemoryMovesNothing() throws Exception {
        shop.setFull(true);
        try {
            assertThatThrownBy(() -> shop.run(gid, "01", "try", "2")).hasMessageContaining("OOM");
        } finally {
            shop.setFull(false);
        }
        assertThat(shop.stock()).isEqualTo(new Stock(5, 0, 0));
        assertThat(shop.run(gid, "01", "try", "2")).isEqualTo("RAN");
    }

    @Test
    void twoPairsOfIdsNeverShareAMark() throws Exception {
        for (String[] ids : new String[][]{{gid + ":a", "b"}, {gid, "a:b"}, {gid, "a%3Ab"}}) {
            assertThat(shop.run(ids[0], ids[1], "try", "1")).as("%s %s", (Object[]) ids).isEqualTo("RAN");
        }
    }

    @Test
    @Tag("extended")
    void aReplicaAnswersNothing() throws Exception {
        shop.run(gid, "01", "try", "1");
        assertThat(shop.run(gid, "01", "try", "1")).isEqualTo("ALREADY_DONE");
        assertThatThrownBy(() -> shop.runOnReplica(gid, "01", "try")).hasMessageContaining("READONLY");
    }
}
