package io.headgate.server.reference;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Judges a run by the clients' log, the certificates served, the database's rows and the subscriber's log, and by
 * nothing that Headgate reports. Outages are measured but not judged, because they depend on the machine's load.
 *
 * @param log the requests, in order for each client and kind
 */
record ClientLogOracle(List<ClientRequest> log) {
    private static final int RECOVERY_REQUESTS = 3;

    /**
     * The writes that asynchronous replication may lose in one disaster: those that the lost site committed before the
     * promotion, and that had not reached the standby.
     *
     * @param replicatedMillis the standby was seen to have every write that was acknowledged before this time
     * @param received the standby's rows after the site was lost
     * @param promotedMillis when the standby was first seen to be a primary
     */
    record Disaster(String lostSite, long replicatedMillis, Set<String> received, long promotedMillis) {
        boolean mayLose(ClientRequest write) {
            return write.site().equals(lostSite)
                    && write.endedMillis() >= replicatedMillis
                    && write.sentMillis() < promotedMillis
                    && !received.contains(write.id());
        }
    }

    List<ClientRequest> acknowledged(ClientRequest.Kind kind) {
        return log.stream()
                .filter(request -> request.kind() == kind && request.isAcknowledged())
                .toList();
    }

    /** Returns the acknowledged requests whose ids are not in {@code found}. */
    List<ClientRequest> missing(ClientRequest.Kind kind, Set<String> found) {
        return acknowledged(kind).stream()
                .filter(request -> !found.contains(request.id()))
                .toList();
    }

    /** Returns one line for each rule that the run broke. */
    List<String> violations(Set<String> rows, Set<String> delivered, List<Disaster> disasters) {
        return Stream.of(
                        describe(
                                "lost writes",
                                missing(ClientRequest.Kind.WRITE, rows).stream()
                                        .filter(write ->
                                                disasters.stream().noneMatch(disaster -> disaster.mayLose(write)))),
                        describe("lost events", missing(ClientRequest.Kind.EVENT, delivered).stream()),
                        describe("429s below the limit", log.stream().filter(request -> request.status() == 429)),
                        describe(
                                "invalid certificates",
                                log.stream().filter(request -> request.status() == ClientRequest.BAD_CERTIFICATE)))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns one line for each machine, host and reason for which a client would have rejected a certificate. */
    static List<String> invalidCertificates(List<ServedCertificate> served, X509Certificate root) {
        Map<String, List<ServedCertificate>> invalid = new TreeMap<>();
        for (ServedCertificate each : served) {
            each.problem(root)
                    .map(problem -> "%s served an invalid certificate for %s (%s)"
                            .formatted(each.machine(), each.host(), problem))
                    .ifPresent(rule -> invalid.computeIfAbsent(rule, _ -> new ArrayList<>())
                            .add(each));
        }
        return invalid.entrySet().stream()
                .map(rule -> "%s: %d, from %s to %s"
                        .formatted(
                                rule.getKey(),
                                rule.getValue().size(),
                                rule.getValue().getFirst().time(),
                                rule.getValue().getLast().time()))
                .toList();
    }

    /** Describes the writes of a period that reached a site's application before its database accepted them. */
    Optional<String> prematureWrites(String newWriter, long fromMillis) {
        return describe(
                "writes that failed at the new writer",
                log.stream()
                        .filter(request -> request.sentMillis() >= fromMillis)
                        .filter(request -> request.site().equals(newWriter) && !request.isAcknowledged()));
    }

    private static Optional<String> describe(String rule, Stream<ClientRequest> requests) {
        List<String> ids = requests.map(ClientRequest::id).toList();
        return ids.isEmpty()
                ? Optional.empty()
                : Optional.of(rule + ": " + ids.size() + ", from " + ids.getFirst() + " to " + ids.getLast());
    }

    /** Returns whether a client's last three requests were all sent since the given time, and acknowledged. */
    boolean isServed(String client, ClientRequest.Kind kind, long sinceMillis) {
        return log.reversed().stream()
                        .filter(request -> request.isOf(client, kind))
                        .limit(RECOVERY_REQUESTS)
                        .filter(request -> request.sentMillis() >= sinceMillis && request.isAcknowledged())
                        .count()
                == RECOVERY_REQUESTS;
    }

    /** Returns the part of a period in which the resolving client's latest request was one that failed. */
    long outageMillis(ClientRequest.Kind kind, long fromMillis, long toMillis) {
        long outageMillis = 0;
        long nextMillis = toMillis;
        for (ClientRequest request : log.reversed()) {
            if (request.isOf(ClientRequest.RESOLVING, kind)) {
                long sentMillis = Math.clamp(request.sentMillis(), fromMillis, toMillis);
                outageMillis += request.isAcknowledged() ? 0 : nextMillis - sentMillis;
                nextMillis = sentMillis;
            }
        }
        return outageMillis;
    }

    /** Returns the longest part of a period without an event committed through a site, which needs a quorum. */
    long longestWithoutQuorumMillis(String site, long fromMillis, long toMillis) {
        long longestMillis = 0;
        long previousMillis = fromMillis;
        for (ClientRequest event : acknowledged(ClientRequest.Kind.EVENT)) {
            if (event.client().equals(site)) {
                long endedMillis = Math.clamp(event.endedMillis(), fromMillis, toMillis);
                longestMillis = Math.max(longestMillis, endedMillis - previousMillis);
                previousMillis = endedMillis;
            }
        }
        return Math.max(longestMillis, toMillis - previousMillis);
    }
}
