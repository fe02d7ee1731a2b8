package io.holdfast.seata.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code -Dholdfast.seed=N} selects the mutations of the fuzz test, and {@code -Dholdfast.rounds=N} their number. */
class CodecTest {

    private static final HexFormat HEX = HexFormat.of();
    private static final String XID = "127.0.0.1:18091:1";
    /** As a 2.6.0 client sends them. */
    private static final byte[] BEGIN = HEX.parseHex("dada010000001b001000010000000002" + "0001000075300003627579");
    private static final byte[] PING = HEX.parseHex("dada0100000010001003010000000009");

    private final EmbeddedChannel channel = new EmbeddedChannel(new FrameDecoder());

    private static byte[] frame(Frame.Kind kind, byte[] body) {
        ByteBuf encoded = new Frame(kind, 3, body).encode(ByteBufAllocator.DEFAULT);
        byte[] bytes = ByteBufUtil.getBytes(encoded);
        encoded.release();
        return bytes;
    }

    private static byte[] merged() {
        byte[] content = new FieldWriter().int16(1).int16(11).text16(XID).int8(0).text16("jdbc:mysql://db/shop")
                .text32("stock:1").text32("").int32(2).toBytes();
        return new FieldWriter().int16(59).bytes32(content).toBytes();
    }

    private static byte[] committed() {
        return new FieldWriter().int16(4).int8(1).int8(0).text16(XID).int64(7).int8(5).toBytes();
    }

    private List<Frame> read(byte[]... parts) {
        for (byte[] part : parts) {
            channel.writeInbound(Unpooled.copiedBuffer(part));
        }
        return Stream.generate(channel::<Frame>readInbound).takeWhile(Objects::nonNull).toList();
    }

    @Test
    void aRequestIsReadByteByByte() {
        List<Frame> frames = read(IntStream.range(0, BEGIN.length).mapToObj(i -> new byte[]{BEGIN[i]})
                .toArray(byte[][]::new));
        assertThat(frames).extracting(Frame::id).containsExactly(2);
        assertThat(((Message.Single) MessageReader.read(frames.getFirst().body())).request())
                .isEqualTo(new Request.Begin(30_000, "buy"));
    }

    @Test
    void responsesHaveTheBytesThatClientsExpect() {
        assertThat(HEX.formatHex(Messages.status(MessageType.COMMIT, GlobalStatus.COMMITTED))).isEqualTo("0008010009");
        assertThat(HEX.formatHex(Messages.merged(List.of(Messages.branchRegistered(0x138c)))))
                .isEqualTo("003c0000000e0001" + "000c0100000000000000138c");
        assertThat(Messages.failure(MessageType.BRANCH_REPORT, ExceptionCode.REPORT_FAILED, "\u00e4".repeat(500)))
                .as("an error has less than 128 bytes").hasSize(2 + 1 + 2 + 127 + 1);
    }

    @Test
    void aMergedRequestHasIds() {
        Message.Merged merged = (Message.Merged) MessageReader.read(merged());
        assertThat(merged.ids()).containsExactly(2);
        assertThat(MessageReader.read(merged.requests().getFirst().encoded())).isInstanceOfSatisfying(
                Message.Single.class,
                single -> assertThat(((Request.OfResource) single.request()).lockKey()).isEqualTo("stock:1"));
    }

    @Test
    void aResponseWithoutItsBodyDoesNotSwallowTheNextFrames() {
        byte[] broken = HEX.parseHex("dada01" + "343b1f00" + "7a7a" + "010100" + "000f4241");
        assertThat(read(broken, PING, BEGIN)).extracting(Frame::id).containsExactly(0xf4241, 9, 2);
    }

    @Test
    void aFailureOfTheGoClientIsRead() {
        byte[] body = new FieldWriter().int16(6).int8(0).int8(2).raw(new byte[]{'n', 'o'}).int8(0).text16(XID).int64(7)
                .int8(8).toBytes();
        assertThat(MessageReader.read(body))
                .isEqualTo(new Message.BranchResponse(false, XID, 7, BranchStatus.UNKNOWN, "no"));
    }

    @Test
    void gzipIsInflatedUpToTheFrameLimit() throws IOException {
        assertThat(read(gzip(merged())).getFirst().body()).isEqualTo(merged());
        assertThatThrownBy(() -> read(gzip(new byte[Frame.MAX_BYTES + 1]))).hasMessageContaining("exceeds");
    }

    private static byte[] gzip(byte[] body) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            out.write(body);
        }
        byte[] frame = frame(Frame.Kind.REQUEST, bytes.toByteArray());
        frame[11] = 1;
        return frame;
    }

    @ParameterizedTest
    @CsvSource({"474554202f20485454502f312e310d0a, no Seata frame", "dada0100900000001000010000000002, at most",
            "dada0100000010001000040000000002, transport.serialization=seata",
            "dada0100000010001000010700000002, transport.compressor=none",
            "dada0000000010001000010000000002, version 0"})
    void unreadableInputNamesItsCause(String hex, String cause) {
        assertThatThrownBy(() -> read(HEX.parseHex(hex))).hasCauseInstanceOf(ProtocolException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void mutatedInputIsReadOrRefusedButNeverCrashesTheDecoder() {
        long seed = Long.getLong("holdfast.seed", 1);
        Random random = new Random(seed);
        List<byte[]> samples = List.of(BEGIN, PING, frame(Frame.Kind.ONE_WAY, merged()),
                frame(Frame.Kind.RESPONSE, committed()), frame(Frame.Kind.REQUEST,
                        new FieldWriter().int16(103).text16("2.6.0").text16("a").text16("g").text16("").text32("x,y")
                                .toBytes()));
        int read = 0;
        int refused = 0;
        for (int round = Integer.getInteger("holdfast.rounds", 20_000); round > 0; round--) {
            byte[] input = samples.get(random.nextInt(samples.size())).clone();
            for (int flips = random.nextInt(1, 4); flips > 0; flips--) {
                input[random.nextInt(input.length)] = (byte) random.nextInt(-1, 1 << random.nextInt(1, 9));
            }
            EmbeddedChannel connection = new EmbeddedChannel(new FrameDecoder());
            try {
                connection.writeInbound(Unpooled.wrappedBuffer(input, PING));
                Frame frame = connection.readInbound();
                read += frame != null && MessageReader.read(frame.body()) instanceof Message.Single ? 1 : 0;
            } catch (RuntimeException e) {
                assertThat(e instanceof DecoderException ? e.getCause() : e).as("seed %d, input %s", seed,
                        HEX.formatHex(input)).isInstanceOf(ProtocolException.class);
                refused++;
            }
            connection.finishAndReleaseAll();
        }
        assertThat(List.of(read, refused)).allMatch(count -> count > 0);
    }
}
