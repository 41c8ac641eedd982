package io.headgate.log;

/**
 * The cluster and member that own a log. Every checksum covers both ids, so a file of another cluster or member is
 * never accepted.
 *
 * @param clusterId the cluster; one that was restored from a backup has an id of its own
 * @param memberId the member; never given twice, not even to the same machine after it lost its disk
 */
public record LogIdentity(long clusterId, long memberId) {}
