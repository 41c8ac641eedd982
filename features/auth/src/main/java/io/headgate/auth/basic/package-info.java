/**
 * HTTP Basic authentication (RFC 7617) against the users of an htpasswd file.
 *
 * <p>Password hashes are slow on purpose, and clients send the password with every request. So {@link
 * io.headgate.auth.basic.BasicAuthenticator} remembers a keyed digest of each user's last correct password, and only
 * other credentials are hashed, on the threads of {@link io.headgate.auth.basic.HashingPool}. A flood of wrong
 * passwords cannot delay or evict the users who have already logged in, and delays the first login from another
 * address by one hash for each flooding address.
 */
@NullMarked
package io.headgate.auth.basic;

import org.jspecify.annotations.NullMarked;
