package io.headgate.member.enrolment;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.AddressText;
import io.headgate.base.Json;
import io.headgate.etcd.ClientGate;
import io.headgate.member.enrolment.EnrolmentCall.Greeting;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.ConnectionFailure;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.PemFile;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** Calls the {@link EnrolmentService} of a cluster's members, with one connection for each call. Immutable; blocks. */
public final class EnrolmentClient {
    static final int CONNECT_MILLIS = 2_000;

    private static final int READ_MILLIS = 15_000;

    /** Room for the inventory of some ten thousand machines. */
    private static final int MAX_RESPONSE_BYTES = 4 << 20;

    private final SSLContext tls;

    /** The address to connect from; null for any. */
    private final @Nullable InetAddress source;

    EnrolmentClient(SSLContext tls, @Nullable InetAddress source) {
        this.tls = tls;
        this.source = source;
    }

    /** Returns a client that presents a machine's certificate, or throws if that has expired. */
    public static EnrolmentClient of(MachineCredentials credentials) throws IOException {
        CertifiedKey own = credentials.read();
        Instant expiry = own.leaf().getNotAfter().toInstant();
        if (expiry.isBefore(Instant.now())) {
            throw new EnrolmentRejected(
                    credentials.certificate() + " expired at " + expiry + ". To rejoin, run"
                            + " headgate cluster token create --role " + MachineRole.of(own.leaf())
                            + " elsewhere, then headgate cluster join here, with the same --file and --data, or --name and --context.");
        }
        return new EnrolmentClient(JdkClientTls.context(PemFile.read(credentials.authorities()), own), null);
    }

    /**
     * Returns the CA that a token pins. The server is not verified for this, and gets nothing but the greeting.
     *
     * @param handMade the certificate of a machine that is to be adopted, which the cluster must accept
     */
    static PemFile pinnedCa(String endpoint, JoinToken token, @Nullable X509Certificate handMade) throws IOException {
        SSLContext unverified;
        try {
            unverified = SSLContext.getInstance("TLS");
            unverified.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has TLS", e);
        }
        Greeting greeting;
        try {
            greeting = new EnrolmentClient(unverified, null).call(List.of(endpoint), new EnrolmentCall.Hello());
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage() + ". Name the client port of a running member of a cluster that"
                            + " headgate cluster init created, or adopted before its last restart; etcd has no join.",
                    e);
        }
        if (handMade != null && greeting.authorities().stream().noneMatch(pem -> ClusterCa.hasSigned(pem, handMade))) {
            throw new EnrolmentRejected(
                    endpoint + " does not accept the certificate in this node file. The file belongs to"
                            + " another store, or the adoption has ended. To join as a new machine, move the file aside.");
        }
        return greeting.authorities().stream()
                .filter(pem -> ClusterCa.pin(pem).equals(token.pin()))
                .map(pem -> new PemFile(Path.of("the cluster's CA"), pem))
                .findAny()
                .orElseThrow(() -> new EnrolmentRejected(endpoint + " does not have the token's CA, so the token was"
                        + " not sent. It is for another cluster, or from before a rotation of the CA."));
    }

    /**
     * Makes a call at the first member that can respond.
     *
     * @throws EnrolmentRejected if a member rejects it for the whole cluster
     */
    public <R> R call(List<String> endpoints, EnrolmentCall<R> call) throws IOException {
        List<String> failures = new ArrayList<>();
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
            } catch (IOException e) {
                failures.add(endpoint + ": " + ConnectionFailure.words(e));
            }
        }
        throw new IOException(String.join("; ", failures));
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

    /** Returns the first member that accepts connections, or else the first. */
    public static String firstRunning(List<String> members) {
        return members.stream()
                .filter(member -> {
                    InetSocketAddress address = AddressText.parse(member);
                    return probe(AddressText.of(address.getAddress()), address.getPort()) == null;
                })
                .findFirst()
                .orElseGet(members::getFirst);
    }

    /** Returns why a port accepts no connection, or null if it does. */
    static @Nullable String probe(String address, int port) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.ofLiteral(address), port), CONNECT_MILLIS);
            return null;
        } catch (IOException e) {
            return AddressText.withPort(address, port) + " (" + ConnectionFailure.words(e) + ")";
        }
    }
}
