package io.headgate.member.enrolment;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.etcd.ClientGate;
import io.headgate.member.enrolment.EnrolmentCall.Greeting;
import io.headgate.pki.CertificateText;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.PemFile;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** Calls the {@link EnrolmentService} of a cluster's members, with one connection for each call. Immutable; blocks. */
public final class EnrolmentClient {
    static final int CONNECT_MILLIS = 2_000;
    static final String CA_NOT_TRUSTED = " no longer trusts the CA of this machine's certificate";

    private static final int READ_MILLIS = 15_000;

    /** Room for the inventory of some ten thousand machines. */
    private static final int MAX_RESPONSE_BYTES = 4 << 20;

    private final SSLContext tls;

    /** The address to connect from; null for any. */
    private final @Nullable InetAddress source;

    /** The certificate of an enrolled machine; null for any other client. */
    private final @Nullable X509Certificate own;

    EnrolmentClient(SSLContext tls, @Nullable InetAddress source, @Nullable X509Certificate own) {
        this.tls = tls;
        this.source = source;
        this.own = own;
    }

    /** Returns a client that presents a machine's certificate, or throws if that has expired. */
    public static EnrolmentClient of(MachineCredentials credentials) throws IOException {
        CertifiedKey own = credentials.read();
        Instant expiry = own.leaf().getNotAfter().toInstant();
        if (expiry.isBefore(Instant.now())) {
            throw mustRejoin(credentials.certificate() + " expired at " + expiry, own.leaf());
        }
        return new EnrolmentClient(
                JdkClientTls.context(PemFile.read(credentials.authorities()), own), /* source= */ null, own.leaf());
    }

    private static EnrolmentRejected mustRejoin(String reason, X509Certificate own) {
        MachineRole role = MachineRole.of(own);
        String same = role != null && !role.votes() && !role.serves()
                ? "--name " + new CertificateText(own).commonName() + " and the same --context"
                : "the same --file and --data";
        return new EnrolmentRejected(reason + ". To rejoin, run headgate cluster token create --role " + role
                + " elsewhere, or with --data on a member, then headgate cluster join here, with " + same + ".");
    }

    /** Returns the greeting of a server that is not verified, and that gets nothing else. */
    static Greeting greetUnverified(String endpoint) throws IOException {
        SSLContext unverified;
        try {
            unverified = SSLContext.getInstance("TLS");
            unverified.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has TLS", e);
        }
        try {
            return new EnrolmentClient(unverified, /* source= */ null, /* own= */ null)
                    .call(List.of(endpoint), new EnrolmentCall.Hello());
        } catch (IOException e) {
            throw new IOException(
                    ErrorText.of(e) + ". Name the client port of a running member of a cluster that"
                            + " headgate cluster init created, or adopted before its last restart; etcd has no join.",
                    e);
        }
    }

    /**
     * Makes a call at the first member that can respond.
     *
     * @throws EnrolmentRejected if a member rejects it for the whole cluster
     */
    public <R> R call(List<String> endpoints, EnrolmentCall<R> call) throws IOException {
        List<String> failures = new ArrayList<>();
        List<String> refusing = new ArrayList<>();
        for (String endpoint : endpoints) {
            try {
                String[] response =
                        exchange(AddressText.parse(endpoint), call.encode()).split("\n", 2);
                switch (response[0]) {
                    case "ok" -> {
                        return decode(response[response.length - 1], call);
                    }
                    case "rejected" -> throw new EnrolmentRejected(response[response.length - 1]);
                    default -> failures.add(endpoint + ": " + response[response.length - 1]);
                }
            } catch (EOFException _) {
                failures.add(endpoint + ": the server closed the connection");
                refusing.add(endpoint);
            } catch (IOException e) {
                failures.add(endpoint + ": " + ErrorText.of(e));
                if (!(e instanceof SocketTimeoutException
                        || e instanceof ConnectException
                        || e instanceof NoRouteToHostException)) {
                    refusing.add(endpoint);
                }
            }
        }
        if (own != null && !refusing.isEmpty()) {
            Optional<String> reason = lockOutReason(refusing.getFirst(), own);
            if (reason.isPresent()) {
                throw mustRejoin(reason.get(), own);
            }
        }
        throw new IOException(String.join("; ", failures));
    }

    /** Returns how to rejoin if one of these members does not trust a machine's CA any more; otherwise null. */
    public static @Nullable String rejoinAdvice(MachineCredentials credentials, List<String> members) {
        try {
            X509Certificate own = credentials.leaf();
            return members.stream()
                    .flatMap(member -> lockOutReason(member, own).stream())
                    .findFirst()
                    .map(reason -> mustRejoin(reason, own).getMessage())
                    .orElse(null);
        } catch (IOException _) {
            return null;
        }
    }

    /** Returns why a member rejects a certificate for good. Its response is not verified, and only explains. */
    private static Optional<String> lockOutReason(String endpoint, X509Certificate own) {
        try {
            Greeting greeting = greetUnverified(endpoint);
            if (greeting.authorities().stream().noneMatch(pem -> ClusterCa.hasSigned(pem, own))) {
                return Optional.of(endpoint + CA_NOT_TRUSTED);
            }
            Instant from = own.getNotBefore().toInstant();
            return from.isAfter(Instant.now()) && from.toEpochMilli() > greeting.timeMillis()
                    ? Optional.of("this machine's certificate is not valid until " + from
                            + ", because a clock was ahead at its issue")
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static <R> R decode(String json, EnrolmentCall<R> call) throws IOException {
        try {
            return Json.read(json.getBytes(UTF_8), call.responseType());
        } catch (RuntimeException e) {
            throw new IOException("the response is malformed", e);
        }
    }

    private String exchange(InetSocketAddress member, byte[] request) throws IOException {
        try (var socket = (SSLSocket) tls.getSocketFactory().createSocket()) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            socket.bind(new InetSocketAddress(source, 0));
            socket.connect(member, CONNECT_MILLIS);
            socket.setSoTimeout(2 * CONNECT_MILLIS);
            socket.startHandshake();
            socket.setSoTimeout(READ_MILLIS);
            ByteBuffer frame = ByteBuffer.allocate(2 * Integer.BYTES + request.length);
            socket.getOutputStream()
                    .write(frame.putInt(ClientGate.MAGIC)
                            .putInt(request.length)
                            .put(request)
                            .array());
            var in = new DataInputStream(socket.getInputStream());
            int length = in.readInt();
            if (length < 0 || length > MAX_RESPONSE_BYTES) {
                throw new IOException("the server does not enrol machines");
            }
            byte[] response = new byte[length];
            in.readFully(response);
            return new String(response, UTF_8);
        }
    }

    /** Returns the first member that can enrol a machine, or else the first. An adopted one must have restarted. */
    public String firstEnrolling(List<String> members) {
        return members.stream().filter(this::greets).findFirst().orElseGet(members::getFirst);
    }

    private boolean greets(String member) {
        try {
            var _ = call(List.of(member), new EnrolmentCall.Hello());
            return true;
        } catch (IOException | EnrolmentRejected _) {
            return false;
        }
    }

    /** Returns why a port accepts no connection, or null if it does. */
    static @Nullable String probe(String address, int port) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.ofLiteral(address), port), CONNECT_MILLIS);
            return null;
        } catch (IOException e) {
            return AddressText.withPort(address, port) + " (" + ErrorText.of(e) + ")";
        }
    }
}
