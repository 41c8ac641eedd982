/**
 * Identifies the clients of the etcd API: by a password and the token that it is exchanged for, or by a certificate.
 * Users, roles and their rights are in {@link io.headgate.store.auth}.
 *
 * <p>Before a handler runs, the server determines the call's {@link io.headgate.etcd.auth.EtcdCaller} and applies the
 * method's {@link io.headgate.etcd.auth.MethodRule}. A handler submits commands through the caller, so that they are
 * checked when they are applied, and checks a read against the state that it reads.
 *
 * <h2>Design notes</h2>
 *
 * <p>A command without a principal is anonymous, and members mark their own commands as trusted. The reverse would let
 * a member that has not yet applied AuthEnable forward an anonymous write with all rights.
 *
 * <p>Tokens are signed instead of stored, so a login writes nothing and needs no quorum. The price is that use does not
 * extend a token, and that the clocks of the members must roughly agree.
 *
 * <p>Successful password checks are not cached. With a full queue, a cache would answer guesses at the speed of the
 * network.
 */
@NullMarked
package io.headgate.etcd.auth;

import org.jspecify.annotations.NullMarked;
