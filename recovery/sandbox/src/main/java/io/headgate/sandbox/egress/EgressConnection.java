package io.headgate.sandbox.egress;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.headgate.preamble.ClientHello;
import io.headgate.sandbox.egress.EgressCall.Kind;
import io.headgate.sandbox.model.HostFormat;
import io.headgate.sandbox.model.StubResponse;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Handles one outbound TCP connection that was redirected to the egress stub. A request is recorded before it is
 * answered, so a client that has its response finds the call in the log. Confined to one thread.
 */
final class EgressConnection {
    /** Where the server speaks first, as it is usual and as tests of mail have it. */
    private static final Set<Integer> MAIL_PORTS = Set.of(25, 587, 1025, 2525);

    /** Whoever says nothing for so long, elsewhere, may be waiting for a greeting too. */
    private static final int SILENCE_MILLIS = 2_000;

    private static final int PATIENCE_MILLIS = 30_000;
    /** Longer than any of SMTP. */
    private static final int MAX_LINE = 64 << 10;

    private static final Pattern CERTIFICATE_ALERT =
            Pattern.compile("Received fatal alert: \\w*(certificate|unknown_ca)");

    private static final byte[] NOTHING = {};
    private static final int HANDSHAKE = 22;
    private static final int HTTPS_PORT = 443;

    private final EgressStubSettings settings;
    private final StubCertificates keys;
    private final EgressRecorder transcript;
    private final SocketOwners.Caller caller;
    private String host;
    /** The destination port that the client requested from a forward proxy; 0 for a direct call. */
    private int proxiedPort;

    private boolean isSecure;
    /** The call as it was begun, until more is known; null from then on. */
    private EgressRecorder.@Nullable Entry opening;

    EgressConnection(
            EgressStubSettings settings,
            SandboxNameTable names,
            StubCertificates keys,
            EgressRecorder transcript,
            SocketOwners.Caller caller) {
        this.settings = settings;
        this.keys = keys;
        this.transcript = transcript;
        this.caller = caller;
        host = HostFormat.normalize(names.nameOf(caller.meant().getAddress()));
        opening = transcript.begin(call(Kind.TCP, "", ""));
    }

    private EgressCall call(Kind kind, String what, String content) {
        return new EgressCall(
                Instant.now(),
                caller.application(),
                kind,
                PayloadText.cut(host),
                caller.meant(),
                proxiedPort,
                PayloadText.cut(what),
                content,
                /* times= */ 1);
    }

    private void note(Kind kind, String what, String content) {
        EgressCall call = call(kind, what, content);
        if (opening == null) {
            transcript.begin(call);
        } else {
            opening.become(call);
            opening = null;
        }
    }

    /** Speaks until either side has enough, and closes. */
    void hold(Socket socket) throws IOException, GeneralSecurityException {
        try (socket) {
            if (settings.isGone(caller.meant().getAddress())) {
                hearOnly(socket);
            } else if (MAIL_PORTS.contains(caller.meant().getPort())) {
                mail(socket, /* greets= */ true);
            } else {
                listen(socket, NOTHING);
            }
        }
    }

    /** As a site that is gone, but at once. */
    private void hearOnly(Socket socket) throws IOException {
        try {
            byte[] first = hear(socket, NOTHING);
            if (ClientHello.read(first, 0, first.length) instanceof ClientHello.Complete(var name) && !name.isEmpty()) {
                host = name;
            }
            note(Kind.TCP, "", first.length > 0 && first[0] == HANDSHAKE ? "" : PayloadText.text(first, first.length));
        } catch (SocketTimeoutException _) {
            // The call is in the list, and has no words.
        }
        socket.setSoLinger(true, 0);
    }

    /** Reads once and appends to {@code before}; appends nothing at the end of the stream. */
    private byte[] hear(Socket socket, byte[] before) throws IOException {
        // An HTTPS client is never waiting for a greeting, however slowly it starts its handshake.
        boolean isHttps = (proxiedPort == 0 ? caller.meant().getPort() : proxiedPort) == HTTPS_PORT;
        socket.setSoTimeout(before.length == 0 && !isHttps ? SILENCE_MILLIS : PATIENCE_MILLIS);
        byte[] all = Arrays.copyOf(before, StubRequest.MAX_HEAD_BYTES);
        int received = socket.getInputStream().read(all, before.length, all.length - before.length);
        return Arrays.copyOf(all, before.length + Math.max(received, 0));
    }

    private void listen(Socket socket, byte[] before) throws IOException, GeneralSecurityException {
        byte[] first;
        try {
            first = before.length == 0 ? hear(socket, NOTHING) : before;
        } catch (SocketTimeoutException _) {
            mail(socket, /* greets= */ true);
            return;
        }
        socket.setSoTimeout(PATIENCE_MILLIS);
        if (first.length > 0 && first[0] == HANDSHAKE && !isSecure) {
            SSLSocket secure = secure(socket, first);
            if (secure != null) {
                listen(secure, NOTHING);
            }
        } else if (Http1StubServer.begins(first)) {
            http(socket, first);
        } else if (Http2StubServer.begins(first)) {
            Http2StubServer.serve(socket.getInputStream(), socket.getOutputStream(), first, this::respond);
        } else if (first.length > 0) {
            note(
                    isSecure ? Kind.TLS : Kind.TCP,
                    "",
                    PayloadText.text(first, Math.min(first.length, PayloadText.MAX_OCTETS)));
        }
    }

    /** Null if the other side does not want to. */
    private @Nullable SSLSocket secure(Socket socket, byte[] first) throws IOException, GeneralSecurityException {
        byte[] hello = first;
        while (ClientHello.read(hello, 0, hello.length) instanceof ClientHello.Incomplete) {
            byte[] more = hear(socket, hello);
            if (more.length == hello.length) {
                return null;
            }
            hello = more;
        }
        if (ClientHello.read(hello, 0, hello.length) instanceof ClientHello.Complete(var name) && !name.isEmpty()) {
            host = name;
        }
        var secure = (SSLSocket) keys.of(host)
                .getSocketFactory()
                .createSocket(socket, new ByteArrayInputStream(hello), /* autoClose= */ true);
        secure.setHandshakeApplicationProtocolSelector((_, offered) -> protocol(offered));
        try {
            secure.startHandshake();
        } catch (IOException e) {
            note(Kind.TLS, handshakeFailure(e), "");
            return null;
        }
        isSecure = true;
        return secure;
    }

    /**
     * Describes a failed handshake. Only an alert proves that the client rejected the certificate: a closed or reset
     * connection may as well be a client that timed out or exited. OpenSSL sends its TLS 1.3 alert unencrypted, and the
     * JDK reports that record as a decryption failure.
     */
    private static String handshakeFailure(IOException failure) {
        String message = String.valueOf(failure.getMessage());
        boolean isRejected =
                CERTIFICATE_ALERT.matcher(message).find() || failure.getCause() instanceof GeneralSecurityException;
        return (isRejected ? EgressCall.CERTIFICATE_REJECTED : EgressCall.HANDSHAKE_FAILED) + message;
    }

    private void readDestination(StubRequest request) {
        if (!request.host().isEmpty()) {
            host = HostFormat.normalize(request.host());
        }
        if (request.proxiedPort() != 0) {
            proxiedPort = request.proxiedPort();
        }
    }

    /** By ALPN; nothing: neither side says what it speaks. */
    private static String protocol(List<String> offered) {
        return Stream.of("http/1.1", "h2").filter(offered::contains).findFirst().orElse("");
    }

    private StubResponse respond(StubRequest request) {
        readDestination(request);
        note(isSecure ? Kind.HTTPS : Kind.HTTP, request.method() + " " + request.target(), request.content());
        return settings.answer(host, request.target());
    }

    private void http(Socket socket, byte[] first) throws IOException, GeneralSecurityException {
        var tunnel = Http1StubServer.serve(socket.getInputStream(), socket.getOutputStream(), first, this::respond);
        if (tunnel != null) {
            readDestination(tunnel.request());
            // Record the destination now: the client may send nothing through the tunnel.
            if (opening != null) {
                opening.become(call(Kind.TCP, "", ""));
            }
            say(socket, "HTTP/1.1 200 Rehearsed\r\n\r\n");
            listen(socket, tunnel.rest());
        } else if (opening != null) {
            note(
                    isSecure ? Kind.HTTPS : Kind.HTTP,
                    "",
                    PayloadText.text(first, Math.min(first.length, PayloadText.MAX_OCTETS)));
        }
    }

    private void mail(Socket socket, boolean greets) throws IOException, GeneralSecurityException {
        socket.setSoTimeout(PATIENCE_MILLIS);
        var dialog = new SmtpStub(isSecure);
        var in = new BufferedInputStream(socket.getInputStream());
        if (greets) {
            say(socket, SmtpStub.GREETING);
        }
        for (String line = line(in); line != null && !dialog.isOver(); line = line(in)) {
            String reply = dialog.answer(line);
            if (dialog.isComplete()) {
                note(Kind.MAIL, dialog.what(), dialog.content());
            }
            say(socket, reply);
            if (dialog.turnsToTls()) {
                SSLSocket secure = secure(socket, hear(socket, NOTHING));
                if (secure != null) {
                    mail(secure, /* greets= */ false);
                }
                return;
            }
        }
    }

    private static void say(Socket socket, String reply) throws IOException {
        socket.getOutputStream().write(reply.getBytes(US_ASCII));
        socket.getOutputStream().flush();
    }

    /** Without its end; null at the end of all. */
    private static @Nullable String line(InputStream in) throws IOException {
        var line = new StringBuilder();
        for (int next = in.read(); next >= 0 && line.length() < MAX_LINE; next = in.read()) {
            if (next == '\n') {
                return line.toString();
            }
            if (next != '\r') {
                line.append((char) next);
            }
        }
        return null;
    }
}
