package io.headgate.cli;

import io.headgate.admin.AdminServer;
import io.headgate.base.AddressText;
import io.headgate.base.Attempt;
import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.configuration.model.EndpointAddress;
import io.headgate.telemetry.DisplayText;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** A client of a node's admin API. Sends one request at a time, each on a new connection. Immutable. */
public final class AdminClient {
    private static final int TIMEOUT_MILLIS = (int) Duration.ofSeconds(10).toMillis();
    /** Whatever listens there may be something else; a node with ten thousand routes stays below this. */
    private static final int MAX_BYTES = 64 << 20;

    private final EndpointAddress address;
    private final @Nullable SSLContext tls;
    private final @Nullable String token;
    private final int responseTimeoutMillis;

    /**
     * Creates a client without connecting.
     *
     * @param tls null for plaintext
     * @param token null to send no token
     * @throws IllegalArgumentException if the token could be read in transit: without TLS it is sent only over loopback
     */
    public AdminClient(EndpointAddress address, @Nullable SSLContext tls, @Nullable String token) {
        this(token == null || tls != null ? address : onLoopback(address), tls, token, TIMEOUT_MILLIS);
    }

    private AdminClient(
            EndpointAddress address, @Nullable SSLContext tls, @Nullable String token, int responseTimeoutMillis) {
        this.address = address;
        this.tls = tls;
        this.token = token;
        this.responseTimeoutMillis = responseTimeoutMillis;
    }

    /** Returns the same client with another timeout for responses. */
    public AdminClient withTimeout(Duration timeout) {
        return new AdminClient(address, tls, token, Math.toIntExact(timeout.toMillis()));
    }

    /** By its number, so that the name cannot stand for another machine when it is asked for again. */
    private static EndpointAddress onLoopback(EndpointAddress address) {
        try {
            InetAddress found = InetAddress.getByName(address.host());
            if (found.isLoopbackAddress()) {
                return new EndpointAddress(AddressText.of(found), address.port());
            }
        } catch (UnknownHostException _) {
            // It may be known a moment later.
        }
        throw new IllegalArgumentException("will not send the token to " + address + " in plain text. Use https://"
                + address + " or a loopback address.");
    }

    /** Whom it asks. */
    public EndpointAddress address() {
        return address;
    }

    /** A status and a body. */
    @SuppressWarnings("ArrayRecordComponent") // read once
    public record Reply(int status, byte[] body) {
        /** Returns the error message for a request that the node has refused. */
        public String refusal() throws IOException {
            return told(AdminServer.Refusal.class, this::describe);
        }

        private String describe(AdminServer.Refusal refusal) {
            String error = DisplayText.text(refusal.error());
            if (status == 401 || status == 403) {
                return error + ". Create a token with headgate token NAME --role operate, add it to admin.tokens, and"
                        + " pass --token-file.";
            }
            return refusal.expected().isEmpty()
                    ? error
                    : error + " (expected: " + DisplayText.text(String.join(", ", refusal.expected())) + ")";
        }

        /**
         * What a node has answered, put into words.
         *
         * @throws IOException if it is something else, which may show only when it is looked at
         */
        public <T> String told(Class<T> type, Function<T, String> words) throws IOException {
            return switch (Attempt.at(() -> words.apply(Json.read(body, type)))) {
                case Attempt.Made<String>(var text) -> text;
                case Attempt.Failed<String>(var why) ->
                    throw new IOException("the response is not from a Headgate node: "
                            + (hasNoFieldOf(type) ? "it has other fields" : why));
            };
        }

        /** Returns whether the body is a JSON object without any field of a record, as another server's response is. */
        public boolean hasNoFieldOf(Class<?> type) {
            return type.isRecord()
                    && Attempt.<Map<?, ?>>at(() -> Json.read(body, Map.class))
                            instanceof Attempt.Made<Map<?, ?>>(var fields)
                    && Stream.of(type.getRecordComponents())
                            .noneMatch(field -> fields != null && fields.containsKey(field.getName()));
        }
    }

    /** One request. */
    @FunctionalInterface
    public interface Call {
        Reply send(AdminClient client) throws IOException;
    }

    /**
     * Sends a request, and returns the JSON body of its 200 response.
     *
     * @throws IOException for any other outcome, with a message that is complete for the operator
     */
    public <T> T call(Call call, Class<T> type) throws IOException {
        Reply reply;
        try {
            reply = call.send(this);
        } catch (IOException e) {
            throw new IOException(describe(e), e);
        }
        if (reply.status() == 200) {
            return read(reply, type);
        }
        String error = read(reply, AdminServer.Refusal.class).error();
        if (reply.status() == 401 || reply.status() == 403) {
            error += ". Create a token with headgate token NAME --role admin, add it to admin.tokens, and pass"
                    + " --token-file.";
        }
        throw new IOException(address() + ": " + error);
    }

    private <T> T read(Reply reply, Class<T> type) throws IOException {
        return switch (Attempt.at(() -> Json.read(reply.body(), type))) {
            case Attempt.Made<T>(var value) -> value;
            case Attempt.Failed<T>(var why) ->
                throw new IOException(address() + ": the response is not from a Headgate node: " + why);
        };
    }

    /**
     * Sends a GET request for {@code path} and returns the response, whatever its status.
     *
     * @throws IOException if no response arrives in time, or the response is not HTTP
     */
    public Reply get(String path) throws IOException {
        return ask("GET", path, /* json= */ null);
    }

    /** Has something done, whatever the status of the answer; else as {@link #get}. */
    public Reply post(String path) throws IOException {
        return ask("POST", path, /* json= */ null);
    }

    /** Like {@link #post(String)}, with a JSON body. */
    public Reply post(String path, String json) throws IOException {
        return ask("POST", path, json);
    }

    private Reply ask(String method, String path, @Nullable String json) throws IOException {
        var connection = (HttpURLConnection) URI.create((tls == null ? "http://" : "https://") + address + path)
                .toURL()
                .openConnection(Proxy.NO_PROXY);
        connection.setRequestMethod(method);
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(responseTimeoutMillis);
        connection.setRequestProperty("Connection", "close");
        if (token != null) {
            connection.setRequestProperty("Authorization", "Bearer " + token);
        }
        if (tls != null && connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(tls.getSocketFactory());
        }
        if (json != null) {
            connection.setDoOutput(true);
            connection.setRequestProperty("Content-Type", "application/json");
        }
        try {
            if (json != null) {
                connection.getOutputStream().write(json.getBytes(StandardCharsets.UTF_8));
            }
            int status = responseCode(connection);
            try (InputStream body = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                return new Reply(status, body == null ? new byte[0] : limited(body));
            }
        } finally {
            connection.disconnect();
        }
    }

    private int responseCode(HttpURLConnection connection) throws IOException {
        try {
            connection.connect();
        } catch (SocketTimeoutException | SSLException e) {
            // A node without a certificate waits for the end of a request line, or responds in plain text.
            String reason = ErrorText.of(e);
            if (reason.equals("Read timed out") || reason.equals("the peer does not speak TLS")) {
                throw new WrongSchemeException(
                        address + ": " + (e instanceof SSLException ? reason : "the TLS handshake timed out")
                                + ". If the admin port has no certificate, use --admin http://" + address
                                + " without --cacert.",
                        e);
            }
            throw e;
        }
        try {
            return connection.getResponseCode();
        } catch (SocketException e) {
            // A node with a certificate closes the connection when it reads plain HTTP.
            if (tls != null) {
                throw e;
            }
            throw new WrongSchemeException(
                    address + " closed the connection without an HTTP response, as an admin port with TLS does. Use"
                            + " --admin https://" + address
                            + ", with --cacert FILE if a private CA signed its certificate.",
                    e);
        }
    }

    /** A failure which suggests that only one side uses TLS. The message is complete. */
    private static final class WrongSchemeException extends IOException {
        WrongSchemeException(String message, IOException cause) {
            super(message, cause);
        }
    }

    /** Returns the error message for a request that failed. */
    public String describe(IOException failure) {
        if (failure instanceof ConnectException) {
            return "cannot connect to " + address + ". Check that a node is running with admin: { bind: \"" + address
                    + "\" }.";
        }
        if (failure instanceof SocketTimeoutException) {
            return address + ": " + ErrorText.of(failure) + ". The node may be overloaded or unreachable.";
        }
        return failure instanceof WrongSchemeException
                ? String.valueOf(failure.getMessage())
                : address + ": " + ErrorText.of(failure) + ". Check that this is a node's admin address.";
    }

    /** What is done with a node's status. */
    @FunctionalInterface
    public interface StatusWork {
        /** Gives the exit code. */
        int with(Reply status) throws IOException;
    }

    /** Asks a node for its status, and says on the error stream of {@code spec} why there is none. */
    public int status(CommandSpec spec, StatusWork work) {
        try {
            Reply reply = get("/status");
            return switch (reply.status()) {
                case 200 -> work.with(reply);
                case 401 ->
                    CommandError.say(
                            spec, address + " requires a valid token. Pass --token-file, or set $HEADGATE_TOKEN.");
                default ->
                    CommandError.say(
                            spec,
                            address + " responded to /status with " + reply.status()
                                    + ". Check that this is a node's admin address.");
            };
        } catch (IOException e) {
            return CommandError.say(spec, describe(e));
        }
    }

    private static byte[] limited(InputStream body) throws IOException {
        byte[] bytes = body.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw new IOException("the response exceeds " + MAX_BYTES + " bytes");
        }
        return bytes;
    }
}
