/**
 * The etcd v3 API, as server and as client. {@code EtcdServer} serves it from a Headgate store member.
 * {@code EtcdStore} implements {@link io.headgate.store.Store} on any cluster that speaks it, including etcd itself.
 *
 * <p>A request passes through {@code ConnectionAcceptor} (connection limit, TLS), {@code GrpcProtocolDetector} (gRPC or
 * plain HTTP) and gRPC to the class for its etcd service ({@code KvService}, {@code WatchService}, ...), which turns it
 * into a {@link io.headgate.store.Command} for the {@link io.headgate.store.Member}. {@code EtcdLimits} holds all
 * limits on client requests, and {@code EtcdError} all errors, with etcd's exact texts.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>gRPC shares its port with HTTP</b>, because etcd's users expect {@code /health}, {@code /metrics} and
 *       {@code /v3/...} there. A handler in front of gRPC's inspects the first bytes of a connection and then removes
 *       itself, so gRPC calls pay nothing for it.
 *   <li><b>JSON requests go to the same handlers as gRPC calls</b> ({@code state/grpc-json}), so limits, errors and
 *       forwarding are identical by construction.
 *   <li><b>A backup is Headgate's own state format in etcd's snapshot envelope.</b> {@code etcdctl snapshot save}
 *       writes the same format. Real etcd database pages would have to name etcd members and a position in etcd's log.
 * </ul>
 */
@NullMarked
package io.headgate.etcd;

import org.jspecify.annotations.NullMarked;
