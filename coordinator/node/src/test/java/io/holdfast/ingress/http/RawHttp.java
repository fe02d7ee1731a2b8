package io.holdfast.ingress.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** HTTP/1.1 on a plain socket, for tests that control how requests are split into writes and connections. */
public final class RawHttp {

    private RawHttp() {
    }

    public static String post(String path, String body) {
        return "POST " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    public static Socket socket(int port) throws IOException {
        Socket socket = new Socket("127.0.0.1", port);
        socket.setSoTimeout(20_000);
        return socket;
    }

    public static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** One answer with its headers in alphabetical order, without its date and the number of an internal error. */
    public static String answer(Socket socket) throws IOException {
        InputStream in = socket.getInputStream();
        List<String> headers = new ArrayList<>();
        String status = line(in);
        int length = 0;
        for (String line = line(in); !line.isEmpty(); line = line(in)) {
            if (line.startsWith("content-length: ")) {
                length = Integer.parseInt(line.substring("content-length: ".length()));
            }
            headers.add(line.startsWith("date: ") ? "date" : line);
        }
        headers.sort(null);
        return status + "\n" + String.join("\n", headers) + "\n\n"
                + new String(in.readNBytes(length), StandardCharsets.UTF_8).replaceFirst("request=\\w+", "request=");
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\n' && c >= 0; c = in.read()) {
            line.append((char) c);
        }
        return line.toString().stripTrailing();
    }
}
