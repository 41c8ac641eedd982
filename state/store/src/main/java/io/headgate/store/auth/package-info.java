/**
 * The users, roles and permissions of a store, with the semantics of etcd's Auth API. Immutable values without I/O,
 * clocks or randomness.
 *
 * <p>An {@link io.headgate.store.auth.AuthState} is part of the replicated state. It changes by {@link
 * io.headgate.store.auth.AuthChange}s from the log, and returns the {@link io.headgate.store.auth.AccessRights} of an
 * {@link io.headgate.store.auth.AuthPrincipal}. The API server hashes passwords and verifies tokens.
 *
 * <h2>Design notes</h2>
 *
 * <p>Every request is checked against the state, so all of it is in the heap, bounded by {@link
 * io.headgate.store.auth.AuthState#MAX_BYTES}. A change copies the maps: changes are rare, and readers need no lock.
 *
 * <p>Keys are byte arrays here, because the store's commands depend on this package and not the reverse.
 */
@NullMarked
package io.headgate.store.auth;

import org.jspecify.annotations.NullMarked;
