package io.holdfast.client.internal.participant;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/** Lists the methods in the constant pool of a class, without adding a bytecode library to the client. */
final class CalledMethods {

    record Called(String owner, String name) {}

    private CalledMethods() {
    }

    /** The tags are those of section 4.4 of the JVM specification. */
    static List<Called> of(Class<?> type) throws IOException {
        DataInputStream in;
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            if (file == null) {
                throw new IOException(type.getName() + " has no class file");
            }
            in = new DataInputStream(new ByteArrayInputStream(file.readAllBytes()));
        }
        in.skipNBytes(8);
        String[] texts = new String[in.readUnsignedShort()];
        int[] names = new int[texts.length];
        List<int[]> methods = new ArrayList<>();
        for (int index = 1; index < texts.length; index++) {
            switch (in.readUnsignedByte()) {
                case 1 -> texts[index] = in.readUTF();
                case 7, 8, 16, 19, 20 -> names[index] = in.readUnsignedShort();
                case 10, 11 -> methods.add(new int[]{in.readUnsignedShort(), in.readUnsignedShort()});
                case 12 -> names[index] = in.readInt() >>> 16;
                case 15 -> in.skipNBytes(3);
                case 3, 4, 9, 17, 18 -> in.skipNBytes(4);
                case 5, 6 -> {
                    in.skipNBytes(8);
                    index++;
                }
                default -> throw new IOException(type.getName() + " has an unknown class file format");
            }
        }
        return methods.stream()
                .map(method -> new Called(texts[names[method[0]]].replace('/', '.'), texts[names[method[1]]])).toList();
    }
}
