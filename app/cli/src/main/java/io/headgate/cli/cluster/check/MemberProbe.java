package io.headgate.cli.cluster.check;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.headgate.base.AddressText;
import io.headgate.cli.cluster.check.ClusterSnapshot.Access;
import io.headgate.cli.cluster.check.ClusterSnapshot.DataFormat;
import io.headgate.cli.cluster.check.ClusterSnapshot.MemberState;
import io.headgate.etcd.EtcdAccessDenied;
import io.headgate.etcd.EtcdClientTls;
import io.headgate.etcd.EtcdConnection;
import io.headgate.etcd.EtcdMethods;
import io.headgate.etcd.EtcdProto.RangeRequest;
import io.headgate.etcd.EtcdProto.StatusRequest;
import io.headgate.etcd.EtcdProto.StatusResponse;
import io.headgate.member.ClockOffset;
import io.headgate.member.MemberClientPort;
import io.headgate.member.StoreConnectionSettings;
import io.headgate.member.StoreEndpoint;
import io.headgate.member.StoreText;
import io.headgate.member.enrolment.EnrolmentCall;
import io.headgate.member.enrolment.EnrolmentClient;
import io.headgate.member.enrolment.MachineCredentials;
import io.headgate.pki.CertificateValidity;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Queries one endpoint of a store, Headgate's or etcd's, in ways that need no quorum. Immutable; blocks. */
final class MemberProbe {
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
        var port = new MemberClientPort(settings, endpoint, timeout);
        var certificate =
                endpoint.isTls() ? reads.start(timeout, () -> CertificateValidity.of(port.certificate())) : null;
        MachineCredentials credentials = settings.credentials();
        Gathered<Reading> read = reads.start(
                        timeout,
                        () -> credentials == null ? new Reading(port.clock(), /* version= */ null) : hello(credentials))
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
}
