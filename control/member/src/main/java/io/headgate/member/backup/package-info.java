/**
 * Makes, verifies and rotates the scheduled backups of a store member.
 *
 * <p>{@link io.headgate.member.backup.BackupSchedule} and {@link io.headgate.member.backup.BackupName} are the policy,
 * without I/O: when a backup is due, and which files it replaces. {@link io.headgate.member.backup.ScheduledBackups}
 * runs it, and publishes a {@link io.headgate.member.backup.BackupRecord} for the rest of the cluster.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li>Each member backs up by itself, without a lease: the point is to have copies in several places.
 *   <li>A backup begins with a read index. A member without a quorum thus makes none, instead of stale ones.
 *   <li>The schedule is a local file, not the record in the store, which a restore sets back. It uses wall time,
 *       because it outlives the process.
 *   <li>Retention orders by revision, not by time, so that neither a wrong clock nor a store that has started again
 *       empty displaces better backups.
 * </ul>
 */
@NullMarked
package io.headgate.member.backup;

import org.jspecify.annotations.NullMarked;
