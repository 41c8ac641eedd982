package io.headgate.node.dnssec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.admin.AdminServer.Refused;
import io.headgate.admin.AdminServer.Request;
import io.headgate.base.ErrorText;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.dns.rollover.ImportedKey;
import io.headgate.dns.rollover.KeyFiles;
import io.headgate.dns.rollover.KeyRequestException;
import io.headgate.dns.rollover.KeyRequests;
import io.headgate.dns.rollover.KeyRing;
import io.headgate.dns.rollover.KeyRollover;
import io.headgate.dns.rollover.RolloverSettings;
import io.headgate.dns.wire.DnsName;
import io.headgate.fleet.SharedConfigSource;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.node.dnssec.DnssecEntries.Progress;
import io.headgate.node.dnssec.ZoneKeyRings.Held;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The handlers of {@link DnssecApi}. Each throws {@link Refused} for a request that changes nothing. Blocks.
 *
 * @param shared null on a standalone node
 */
record DnssecRequests(DnssecComponent component, @Nullable SharedConfigSource shared) {
    /** Each conflict means that the leader has just stepped the zone. */
    private static final int MAX_ATTEMPTS = 5;

    /** The time for the leader to check the zone, so that the response has the next step. */
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(4);

    private static final Duration STATUS_POLL_INTERVAL = Duration.ofMillis(50);

    @FunctionalInterface
    private interface Edit<T extends @Nullable KeyRing> {
        KeyRing apply(T ring) throws KeyRequestException;
    }

    List<SignedZoneRow> list(Request request) {
        DnssecService service = component.service();
        if (!request.parameters().containsKey("zone")) {
            return service == null ? List.of() : service.rows();
        }
        DnsName apex = zone(request);
        if (service == null
                || !(service.served(apex).filter(ServedZone::isConfigured).isPresent()
                        || service.rings().held(apex).ring() != null
                        || service.row(apex).state().equals(SignedZoneRows.UNAVAILABLE))) {
            throw notSigned(apex);
        }
        return List.of(service.row(apex));
    }

    SignedZoneRow roll(Request request) {
        return changeExisting(zone(request), KeyRequests::roll);
    }

    SignedZoneRow confirm(Request request) {
        return changeExisting(zone(request), KeyRequests::confirmTrustAnchors);
    }

    SignedZoneRow forgetNode(Request request) {
        return changeExisting(zone(request), ring -> KeyRequests.forgetNode(ring, request.parameter("node")));
    }

    SignedZoneRow sign(Request request) {
        return changeExisting(zone(request), ring -> KeyRequests.sign(ring, now(), KeyRollover::generateKey));
    }

    SignedZoneRow unsign(Request request) {
        DnsName apex = zone(request);
        DnssecService service = component.service();
        if (service != null
                && service.served(apex).filter(ServedZone::isConfigured).isPresent()) {
            throw new Refused(
                    409,
                    apex.withoutDot() + " still has dnssec in the configuration. Remove that key first; the zone"
                            + " stays signed. Then run this command again.",
                    List.of());
        }
        return changeExisting(apex, KeyRequests::unsign);
    }

    SignedZoneRow importKeys(Request request) {
        DnsName apex = zone(request);
        List<ImportedKey> keys = keysOf(apex, request);
        requireCapableNodes();
        DnssecService service;
        try {
            service = component.start();
        } catch (IOException e) {
            throw cannotStore(e);
        }
        RolloverSettings settings =
                service.served(apex).map(ServedZone::settingsOrDefault).orElse(RolloverSettings.UNSERVED);
        return change(
                service,
                apex,
                ring -> KeyRequests.importKeys(ring, apex, settings, keys, now(), KeyRollover::generateKey));
    }

    private static List<ImportedKey> keysOf(DnsName apex, Request request) {
        // The parser's message is not used, because it may quote a private key.
        var upload = DnssecEntries.parse(new String(request.body(), UTF_8), DnssecApi.KeyUpload.class);
        if (upload == null) {
            throw new Refused(
                    400, "the body is malformed", List.of("{\"files\": [{\"name\": ..., \"content\": ...}]}"));
        }
        try {
            return KeyFiles.parse(
                    apex,
                    upload.files().stream()
                            .map(file -> new KeyFiles.Source(
                                    file.name(), file.content().getBytes(UTF_8)))
                            .toList());
        } catch (KeyRequestException e) {
            throw new Refused(400, String.valueOf(e.getMessage()), List.of());
        }
    }

    /** An import signs the zone without a change of the configuration, which would be checked for this. */
    private void requireCapableNodes() {
        List<String> incapable = (shared == null ? List.<NodeReport>of() : shared.nodes())
                .stream()
                        .filter(node ->
                                Objects.requireNonNullElse(node.featureLevel(), 0) < ConfigRepository.DNSSEC_LEVEL
                                        || node.sealingKeys() == null)
                        .map(NodeReport::node)
                        .toList();
        if (!incapable.isEmpty()) {
            throw new Refused(
                    409,
                    "keys cannot be imported while nodes run an earlier release or have no sealing keys: "
                            + ProblemCollector.listed(incapable) + ". Upgrade them, and set node.sealing-keys.",
                    List.of());
        }
    }

    private SignedZoneRow changeExisting(DnsName apex, Edit<KeyRing> edit) {
        DnssecService service = component.service();
        if (service == null) {
            throw notSigned(apex);
        }
        return change(service, apex, ring -> {
            if (ring == null) {
                throw notSigned(apex);
            }
            return edit.apply(ring);
        });
    }

    private static SignedZoneRow change(DnssecService service, DnsName apex, Edit<@Nullable KeyRing> edit) {
        try {
            for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
                if (service.rings().isUnreadable(apex)) {
                    throw new Refused(503, KeyPublisher.unavailability(service.storageProblem()), List.of());
                }
                Held held = service.rings().held(apex);
                KeyRing next = edit.apply(held.ring());
                if (service.store(apex, held, next)) {
                    return awaitStatus(service, apex, next)
                            ? service.row(apex)
                            : SignedZoneRows.of(apex, service.served(apex).orElse(null), next, /* last= */ null);
                }
            }
            throw new Refused(409, "the keys of " + apex.withoutDot() + " keep changing. Try again.", List.of());
        } catch (KeyRequestException e) {
            throw new Refused(409, String.valueOf(e.getMessage()), List.of());
        } catch (IOException e) {
            throw cannotStore(e);
        }
    }

    /** Returns false if the status still describes the keys before the change, as while a server is silent. */
    private static boolean awaitStatus(DnssecService service, DnsName apex, KeyRing stored) {
        long deadlineNanos = System.nanoTime() + STATUS_TIMEOUT.toNanos();
        try {
            while (service.served(apex).isPresent() && deadlineNanos - System.nanoTime() > 0) {
                Progress progress = service.rings().progress(apex);
                if (progress != null && progress.revision() >= stored.state().revision()) {
                    return true;
                }
                Thread.sleep(STATUS_POLL_INTERVAL);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private static DnsName zone(Request request) {
        try {
            DnsName apex = DnsName.parse(request.parameter("zone"));
            return DnsName.ofWire(apex.toLowerCaseWire(), 0, apex.length());
        } catch (IllegalArgumentException _) {
            throw new Refused(400, "zone: " + request.parameter("zone"), List.of("a name such as example.com"));
        }
    }

    private static long now() {
        return Instant.now().getEpochSecond();
    }

    private static Refused notSigned(DnsName apex) {
        return new Refused(
                404, apex.withoutDot() + " has no DNSSEC keys. To sign it, set dnssec: true on the zone.", List.of());
    }

    private static Refused cannotStore(IOException failure) {
        return new Refused(503, "cannot store the keys: " + ErrorText.of(failure), List.of());
    }
}
