/**
 * Run-time parameters. {@link io.headgate.sql.session.settings.SettingTable} defines them, and {@link
 * io.headgate.sql.session.settings.SessionSettings} holds one session's values.
 *
 * <p>{@code parameters.tsv} lists the parameters of PostgreSQL 15 that have a plain type, with facts from its {@code
 * pg_settings} and with the way Headgate handles each.
 */
@NullMarked
package io.headgate.sql.session.settings;

import org.jspecify.annotations.NullMarked;
