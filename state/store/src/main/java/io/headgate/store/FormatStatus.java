package io.headgate.store;

import java.util.List;

/**
 * The version of the disk and wire format that a cluster uses, and the newest that this member supports. A cluster
 * switches to a later format once all members support it.
 *
 * @param agreed the cluster's, as far as this member has applied its log
 * @param newest the newest that this member's release knows
 * @param isHeld whether somebody keeps the cluster's where it is
 * @param without other members that do not say now that they know {@code newest}
 */
public record FormatStatus(int agreed, int newest, boolean isHeld, List<Long> without) {
    public FormatStatus {
        without = List.copyOf(without);
    }
}
