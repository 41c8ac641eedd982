/**
 * The etcd v3 API: {@link io.headgate.etcd.EtcdServer} serves it from a member of ours, and
 * {@link io.headgate.etcd.EtcdStore} uses any cluster that speaks it, etcd's own included, as a
 * {@link io.headgate.store.Store}.
 *
 * <p>A request takes this way: {@code ConnectionAcceptor} (how many connections, TLS), {@code GrpcProtocolDetector}
 * (gRPC or plain HTTP), gRPC, then one service per service of etcd's ({@code KvService}, {@code WatchService}, ...),
 * which makes a {@link io.headgate.store.Command} of it for the {@link io.headgate.store.Member}. {@code EtcdLimits}
 * has every bound on what clients may ask for, {@code EtcdError} every error with etcd's own words.
 *
 * <h2>Why it is so</h2>
 *
 * <ul>
 *   <li><b>gRPC shares its port with HTTP.</b> etcd's users expect {@code /health}, {@code /metrics} and {@code
 *       /v3/...} there. A handler before gRPC's looks at the first bytes of a connection and leaves, so that calls of
 *       gRPC pay nothing for it.
 *   <li><b>JSON goes to the handlers that gRPC calls</b> ({@code state/grpc-json}): limits, errors and forwarding are
 *       the same by construction.
 *   <li><b>A backup is a state of ours in etcd's envelope.</b> {@code etcdctl snapshot save} writes one, too. Pages of
 *       etcd's would name its members and a place in its log.
 * </ul>
 */
@NullMarked
package io.headgate.etcd;

import org.jspecify.annotations.NullMarked;
