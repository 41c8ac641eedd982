package io.headgate.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.HttpURLConnection;
import java.net.URI;

/** A Java application that posts to a URL and prints the response. */
final class HttpsCaller {
    private HttpsCaller() {}

    public static void main(String[] arguments) throws Exception {
        var connection = (HttpURLConnection) URI.create(arguments[0]).toURL().openConnection();
        connection.setDoOutput(true);
        connection.getOutputStream().write("from java".getBytes(UTF_8));
        System.out.println(connection.getResponseCode()
                + new String(connection.getInputStream().readAllBytes(), UTF_8));
    }
}
