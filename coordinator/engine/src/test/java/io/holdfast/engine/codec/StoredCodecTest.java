package io.holdfast.engine.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.holdfast.core.Branch;
import io.holdfast.core.Finished;
import io.holdfast.core.Snapshot;
import io.holdfast.core.Unfinished;
import io.holdfast.wire.store.v1.UnfinishedTransaction;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StoredCodecTest {

    private static final int RUNS = 500;
    /** The store puts a checksum in front of each message. */
    private static final int OFFSET = 4;

    private final StoredDecoder decoder = new StoredDecoder();

    @Test
    void unfinishedComeBackAsTheyWere() throws InvalidProtocolBufferException {
        for (long seed = 1; seed <= RUNS; seed++) {
            Unfinished unfinished = new RandomTransactions(new Random(seed)).unfinished();

            byte[] bytes = StoredEncoder.unfinished(unfinished);

            assertThat(decoder.unfinished(shifted(bytes), OFFSET, bytes.length)).as("seed=%s", seed)
                    .isEqualTo(unfinished);
        }
    }

    @Test
    void chunksComeBackAsTheyWere() throws InvalidProtocolBufferException {
        for (long seed = 1; seed <= RUNS / 4; seed++) {
            RandomTransactions random = new RandomTransactions(new Random(seed));
            List<Finished> chunk = Stream.generate(random::finished).limit(seed % 7).toList();

            byte[] bytes = StoredEncoder.chunk(chunk);

            assertThat(decoder.chunk(shifted(bytes), OFFSET, bytes.length)).as("seed=%s", seed).isEqualTo(chunk);
            for (int i = 0; i < chunk.size(); i++) {
                assertThat(decoder.inChunk(shifted(bytes), OFFSET, bytes.length, i)).isEqualTo(chunk.get(i));
            }
            assertThat(decoder.inChunk(shifted(bytes), OFFSET, bytes.length, chunk.size())).isNull();
        }
    }

    @Test
    void headersComeBackAsTheyWere() throws InvalidProtocolBufferException {
        for (long seed = 1; seed <= RUNS; seed++) {
            Snapshot.Header header = new RandomTransactions(new Random(seed)).header();

            byte[] bytes = StoredEncoder.header(header);

            assertThat(decoder.header(shifted(bytes), OFFSET, bytes.length)).as("seed=%s", seed).isEqualTo(header);
        }
    }

    @Test
    void fieldsOfNewerBuildsArePassedOver() throws InvalidProtocolBufferException {
        Unfinished unfinished = new RandomTransactions(new Random(1)).unfinished();
        UnknownFieldSet more = UnknownFieldSet.newBuilder()
                .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(7).build()).build();
        UnfinishedTransaction from = UnfinishedTransaction.parseFrom(StoredEncoder.unfinished(unfinished));
        byte[] newer = from.toBuilder().setUnknownFields(more)
                .setTransaction(from.getTransaction().toBuilder().setUnknownFields(more)).build().toByteArray();

        assertThat(decoder.unfinished(newer, 0, newer.length)).isEqualTo(unfinished);
    }

    @Test
    void everyShorterMessageIsRefused() {
        byte[] bytes = StoredEncoder.unfinished(new RandomTransactions(new Random(3)).unfinished());

        for (int size = 0; size < bytes.length; size++) {
            int length = size;
            assertThatThrownBy(() -> decoder.unfinished(bytes, 0, length)).as("of %s bytes", size)
                    .isInstanceOf(InvalidProtocolBufferException.class);
        }
    }

    @Test
    void equalAddressesShareOneString() throws InvalidProtocolBufferException {
        UnfinishedTransaction.Builder row = UnfinishedTransaction
                .parseFrom(StoredEncoder.unfinished(new RandomTransactions(new Random(1)).unfinished())).toBuilder();
        row.getTransactionBuilder().clearBranches().addBranchesBuilder().setBranchId("01").setForwardUrl("http://a/b");
        byte[] bytes = row.build().toByteArray();

        Branch first = decoder.unfinished(bytes, 0, bytes.length).transaction().branches().getFirst();
        Branch second = decoder.unfinished(bytes, 0, bytes.length).transaction().branches().getFirst();

        assertThat(second.forwardUrl()).isSameAs(first.forwardUrl());
    }

    private static byte[] shifted(byte[] message) {
        return ByteBuffer.allocate(OFFSET + message.length).put(OFFSET, message).array();
    }
}
