package io.headgate.dns.transfer;

import io.headgate.dns.wire.IpAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The configured transfers of one zone.
 *
 * @param hasWrittenSerial whether an operator has chosen the zone's own serial, which is then a lower bound
 */
public record TransferPolicy(List<SecondaryGroup> groups, boolean hasWrittenSerial) {
    public TransferPolicy {
        groups = List.copyOf(groups);
    }

    /** @param signer the key that authenticates the request; null if it is not signed */
    boolean admits(IpAddress client, @Nullable TsigKey signer) {
        return groups.stream().anyMatch(group -> group.admits(client, signer));
    }
}
