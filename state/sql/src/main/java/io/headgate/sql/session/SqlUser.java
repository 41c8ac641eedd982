package io.headgate.sql.session;

/**
 * An authenticated user.
 *
 * @param mayWrite whether the user may change tables, advance sequences and take locks
 * @param mayReadAll whether the user has the role {@code admin}, and so may see the owners of secrets in system tables
 */
public record SqlUser(String name, boolean mayWrite, boolean mayReadAll) {}
