package io.headgate.dns;

import io.headgate.dns.dnssec.SignatureSlot;
import io.headgate.dns.dnssec.SignatureTable;
import io.headgate.dns.dnssec.SignedZone;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.LookupName;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.RecordSet;
import io.headgate.dns.zone.AnswerTemplateWriter;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneRecords;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Signs the records of the signed zones ahead of queries, and again before their signatures get old. That includes each
 * host's addresses at every site, so a failover signs nothing. Sans-I/O; confined to one thread at a time.
 *
 * <p>It only saves time: a response whose signatures are missing is signed on demand. It leaves SOA and NSEC records to
 * that, because most names' NSEC records are never needed.
 */
public final class Presigner {
    /** The time after which every signature's age is checked again. */
    private static final long PASS_SECONDS = 3_600;

    /** The names in one step if none of them needs a signature. */
    private static final int NAMES_PER_STEP = 256;

    private static final byte[] NO_VARIANT = new byte[0];
    private static final List<DnsRecordType> ADDRESS_TYPES = List.of(DnsRecordType.A, DnsRecordType.AAAA);

    private final ArrayDeque<Pass> unfinished = new ArrayDeque<>();
    private Map<SignatureTable, Pass> passes = Map.of();
    private @Nullable DnsSnapshot snapshot;
    private long passEpochSecond;
    private long nowEpochSecond;
    private long signed;
    private long namesLeft;

    /** Signs about one name. Returns false if nothing is left to do until the snapshot changes or time passes. */
    public boolean step(DnsSnapshot latest, long epochSecond) {
        nowEpochSecond = epochSecond;
        boolean isDue = Math.abs(epochSecond - passEpochSecond) >= PASS_SECONDS && unfinished.isEmpty();
        if (isDue) {
            passEpochSecond = epochSecond;
            passes = Map.of();
        }
        if (isDue || !latest.equals(snapshot)) {
            follow(latest);
        }
        Pass pass = unfinished.poll();
        if (pass != null && pass.step()) {
            unfinished.add(pass);
        }
        return !unfinished.isEmpty();
    }

    /** Returns the number of RRsets that it has signed. */
    public long signed() {
        return signed;
    }

    /** Returns the number of names that the current passes have not visited yet. */
    public long namesLeft() {
        return namesLeft;
    }

    private void follow(DnsSnapshot latest) {
        snapshot = latest;
        unfinished.clear();
        namesLeft = 0;
        Map<SignatureTable, Pass> next = new HashMap<>();
        for (int slot = 0; slot < latest.zones().slots(); slot++) {
            SignedZone zone = latest.overlays().signed(slot);
            if (zone != null && zone.keys().isAvailable()) {
                var pass = new Pass(latest, slot, zone, passes.get(zone.table()));
                next.put(zone.table(), pass);
                unfinished.add(pass);
                namesLeft += pass.nodesLeft;
            }
        }
        passes = next;
    }

    /** One visit of a zone: its keys, its hosts, whose answers depend on the snapshot, and then its other records. */
    private final class Pass {
        private final DnsSnapshot served;
        private final int slot;
        private final SignedZone target;
        private final Zone zone;
        private final ZoneRecords records;
        private boolean hasSignedKeys;
        private int host;
        private int node;
        private int nodesLeft;

        /** @param previous a pass over the same records, which this one continues; or null */
        Pass(DnsSnapshot served, int slot, SignedZone target, @Nullable Pass previous) {
            this.served = served;
            this.slot = slot;
            this.target = target;
            zone = target.zone();
            records = new ZoneRecords(zone);
            node = previous == null ? zone.firstNode() : previous.node;
            nodesLeft = previous == null ? zone.size() : previous.nodesLeft;
        }

        /** Returns whether there may be more to do. */
        boolean step() {
            long before = signed;
            for (int names = 0; names < NAMES_PER_STEP && signed == before; names++) {
                if (!hasSignedKeys) {
                    signKeys();
                } else if (host < zone.hosts().size()) {
                    signHost(host++);
                } else if (node != Zone.NONE) {
                    signNode(node);
                    node = zone.nextNode(node);
                    nodesLeft--;
                    namesLeft--;
                } else {
                    return false;
                }
            }
            return true;
        }

        private void signKeys() {
            hasSignedKeys = true;
            for (SignedZone.KeyRecords keys : target.keyRecords()) {
                sign(target.keyTable(), keys.set().type(), Zone.NONE, NO_VARIANT, keys::set);
            }
        }

        private void signNode(int owner) {
            int next = zone.firstTemplate(owner);
            for (int left = zone.isWildcard(owner) ? 0 : zone.templateCount(owner); left > 0; left--) {
                int template = next;
                if (zone.type(template) != Zone.REFERRAL && zone.type(template) != DnsRecordType.SOA.code()) {
                    Supplier<RecordSet> set =
                            () -> records.read(owner, template).getFirst();
                    sign(target.table(), template, Zone.NONE, NO_VARIANT, set);
                }
                next = zone.nextTemplate(template);
            }
        }

        private void signHost(int index) {
            SteeredHost steered = zone.hosts().get(index);
            if (steered.name().isWildcard()) {
                return;
            }
            var name = new LookupName();
            name.read(steered.name().toWire(), 0, steered.name().length());
            int owner = zone.find(name);
            for (DnsRecordType type : ADDRESS_TYPES) {
                List<@Nullable SiteAnswers> answers = new ArrayList<>();
                served.renderings(slot, index).forEach(rendered -> answers.add(rendered.answers(type.code())));
                for (String site : steered.policy().sites()) {
                    answers.add(SiteAnswers.ofSite(steered, served.states(), type, site));
                }
                for (SiteAnswers sites : answers) {
                    for (byte[] cell : sites == null ? List.<byte[]>of() : sites.cells()) {
                        sign(target.table(), owner, owner, cell, () -> addresses(steered, type, cell));
                    }
                }
            }
        }

        private void sign(SignatureTable table, int key, int owner, byte[] variant, Supplier<RecordSet> set) {
            SignatureSlot place = table.slot(key, variant, 0, variant.length, target.maxVariants(owner));
            if (SignedZone.isDue(place, nowEpochSecond)) {
                target.sign(set.get(), place, nowEpochSecond);
                signed++;
            }
        }
    }

    private static RecordSet addresses(SteeredHost host, DnsRecordType type, byte[] cell) {
        List<OctetString> data = new ArrayList<>();
        for (int record = 0; record < cell.length; ) {
            int from = record + AnswerTemplateWriter.DATA_OFFSET;
            record = AnswerTemplateWriter.afterRecord(cell, record);
            data.add(OctetString.of(cell, from, record - from));
        }
        return new RecordSet(host.name(), type.code(), host.ttlSeconds(), data);
    }
}
