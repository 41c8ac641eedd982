package io.headgate.store;

/**
 * The header of a backup: the cluster, slot and revision at which it was taken.
 *
 * @param clusterId the cluster that it was made of
 * @param slot the last slot that was applied
 * @param revision the newest revision in it
 */
public record BackupHeader(long clusterId, long slot, long revision) {}
