package io.headgate.certificates.node;

import io.headgate.dns.wire.DnsName;
import java.util.List;
import java.util.Map;

/** The node's DNS server, as far as DNS-01 challenges need it. */
public interface ChallengeServer {
    /** Replaces the TXT records of all challenges. Called on any thread. */
    void publishChallenges(Map<DnsName, List<String>> values);

    /** Returns the secondaries that are not known to serve a value that this node serves. Must not block. */
    List<String> secondariesWithout(String value);
}
