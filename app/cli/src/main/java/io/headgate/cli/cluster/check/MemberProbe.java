package io.headgate.cli.cluster.check;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.headgate.base.AddressText;
import io.headgate.cli.cluster.check.ClusterSnapshot.Access;
import io.headgate.cli.cluster.check.ClusterSnapshot.ClockOffset;
import io.headgate.cli.cluster.check.ClusterSnapshot.DataFormat;
import io.headgate.cli.cluster.check.ClusterSnapshot.MemberState;
import io.headgate.etcd.EtcdAccessDenied;
import io.headgate.etcd.EtcdClientTls;
import io.headgate.etcd.EtcdConnection;
import io.headgate.etcd.EtcdMethods;
import io.headgate.etcd.EtcdProto.RangeRequest;
import io.headgate.etcd.EtcdProto.StatusRequest;
import io.headgate.etcd.EtcdProto.StatusResponse;
import io.headgate.member.StoreConnectionSettings;
import io.headgate.member.StoreEndpoint;
import io.headgate.member.StoreText;
import io.headgate.member.enrolment.EnrolmentCall;
import io.headgate.member.enrolment.EnrolmentClient;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.pki.CertificateValidity;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.TrustedCas;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** Queries one endpoint of a store, Headgate's or etcd's, in ways that need no quorum. Immutable; blocks. */
final class MemberProbe {
    private static final int MAX_RESPONSE_BYTES = 16 << 10;
    private static final Pattern DATE = Pattern.compile("(?im)^date: *([^\r\n]+)");

    private final StoreConnectionSettings settings;
    private final StoreEndpoint endpoint;
    private final Duration timeout;
    private final Map<Long, String> names;

    /** The member that responds at an endpoint. */
    record Response(long clusterId, long memberId, MemberState state) {}

    /** @param names of the members, by id */
    MemberProbe(StoreConnectionSettings settings, StoreEndpoint endpoint, Duration timeout, Map<Long, String> names) {
        this.names = names;
        this.settings = settings;
        this.endpoint = endpoint;
        this.timeout = timeout;
    }

    /** Returns the member's state, or throws if it does not return its status. */
    Response run(ParallelReads reads) throws IOException, InterruptedException {
        StatusResponse status;
        try (EtcdConnection connection = settings.connection(endpoint)) {
            status = connection.call(EtcdMethods.STATUS, StatusRequest.getDefaultInstance(), timeout);
        }
        boolean isEtcd = status.getHeadgateHeapBytes() == 0;
        var access = reads.start(timeout, () -> access(status, isEtcd));
        var certificate = endpoint.isTls() ? reads.start(timeout, this::certificate) : null;
        MachineCredentials credentials = settings.credentials();
        Gathered<Reading> read = reads.start(timeout, () -> credentials == null ? date() : hello(credentials))
                .await();
        Reading reading = read.value();
        Gathered<ClockOffset> clock = reading == null ? Gathered.failed(read.failure()) : Gathered.of(reading.offset());
        String version = reading == null ? null : reading.version();
        return new Response(
                status.getHeader().getClusterId(),
                status.getHeader().getMemberId(),
                new MemberState(
                        status.getLeader() != 0,
                        status.getHeadgateUnreachedList().stream()
                                .map(id -> names.getOrDefault(id, StoreText.id(id)))
                                .toList(),
                        List.copyOf(status.getErrorsList()),
                        isEtcd ? status.getVersion() : version,
                        isEtcd
                                ? null
                                : new DataFormat(
                                        status.getHeadgateFormat(),
                                        status.getHeadgateNewestFormat(),
                                        status.getHeadgateFormatHeld()),
                        access.await(),
                        certificate == null ? null : certificate.await(),
                        clock));
    }

    /** Headgate's members report whether they are open. For others, it attempts a read without credentials. */
    private Access access(StatusResponse status, boolean isEtcd) throws IOException {
        if (status.getHeadgateOpenToAnybody()) {
            return Access.ANY;
        }
        if (status.getHeadgateAuthEnabled()) {
            return Access.NONE;
        }
        EtcdClientTls tls = settings.tls();
        var anonymous = new StoreConnectionSettings(
                List.of(endpoint), tls == null ? null : new EtcdClientTls(tls.authority(), null, null));
        try (EtcdConnection connection = anonymous.connection(endpoint)) {
            var request = RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("/headgate/"))
                    .setSerializable(true)
                    .setCountOnly(true);
            var _ = connection.call(EtcdMethods.RANGE, request.build(), timeout);
            return isEtcd && !endpoint.isOnLoopback() ? Access.ANY : Access.LOOPBACK;
        } catch (EtcdAccessDenied _) {
            return Access.NONE;
        } catch (StatusRuntimeException e) {
            // The handshake has just succeeded with a client certificate, and now the connection fails without it.
            if (tls != null && tls.certificate() != null && e.getCause() != null) {
                return Access.NONE;
            }
            throw e;
        }
    }

    private CertificateValidity certificate() throws IOException {
        try (var socket = (SSLSocket) connect()) {
            return CertificateValidity.of((X509Certificate) socket.getSession().getPeerCertificates()[0]);
        }
    }

    private record Reading(ClockOffset offset, @Nullable String version) {}

    private Reading hello(MachineCredentials credentials) throws IOException {
        EnrolmentClient client = EnrolmentClient.of(credentials);
        Instant sent = Instant.now();
        EnrolmentCall.Greeting greeting =
                client.call(List.of(AddressText.of(endpoint.address())), new EnrolmentCall.Hello());
        Instant there = Instant.ofEpochMilli(greeting.timeMillis());
        return new Reading(
                new ClockOffset(Duration.between(Instant.now(), there), Duration.between(sent, there)),
                greeting.version());
    }

    /** Reads the clock from the {@code Date} header of {@code /version}, which has whole seconds. */
    private Reading date() throws IOException {
        try (Socket socket = connect()) {
            Instant sent = Instant.now();
            socket.getOutputStream()
                    .write(("GET /version HTTP/1.1\r\nHost: " + endpoint + "\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            Matcher date = DATE.matcher(
                    new String(socket.getInputStream().readNBytes(MAX_RESPONSE_BYTES), StandardCharsets.ISO_8859_1));
            if (!date.find()) {
                throw new IOException("its release does not report the time");
            }
            Instant there = DateTimeFormatter.RFC_1123_DATE_TIME
                    .withLocale(Locale.ROOT)
                    .parse(date.group(1).strip(), Instant::from);
            return new Reading(
                    new ClockOffset(
                            Duration.between(Instant.now(), there), Duration.between(sent, there.plusSeconds(1))),
                    /* version= */ null);
        }
    }

    private Socket connect() throws IOException {
        Socket socket = endpoint.isTls() ? tlsSocket() : new Socket();
        try {
            int millis = (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
            socket.connect(endpoint.address(), millis);
            socket.setSoTimeout(millis);
            if (socket instanceof SSLSocket secured) {
                secured.startHandshake();
            }
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private Socket tlsSocket() throws IOException {
        EtcdClientTls tls = Objects.requireNonNullElse(settings.tls(), new EtcdClientTls(null, null, null));
        return JdkClientTls.context(
                        TrustedCas.read(Objects.requireNonNullElse(tls.authority(), TrustedCas.SYSTEM)),
                        tls.certificate() == null ? null : CertifiedKey.read(tls.certificate(), tls.key()))
                .getSocketFactory()
                .createSocket();
    }
}
