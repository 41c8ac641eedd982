package io.headgate.dns.zone;

import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.ResourceRecord;
import io.headgate.dns.wire.WireBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Validates a {@link ZoneDraft} and compiles it into the memory layout that {@link Zone} describes. Confined to one
 * thread; used once.
 *
 * <p>Records of a zone file are taken as other name servers take them: what is there twice counts once, what a
 * delegation or a DNAME hides is left out, and a set has the time to live of its first record. Records without a file
 * were written for us, and have to be right.
 */
final class ZoneCompiler {
    /** Errors, and warnings, that are kept: more nobody reads. */
    static final int MAX_FINDINGS = 100;

    /** The number of a name's types has 8 bits. */
    private static final int MAX_SETS = 255;

    /**
     * Something that is wrong, or worth knowing.
     *
     * @param place of the record in its file, 0 if it has none
     */
    record Finding(DnsName name, int place, String message) {}

    private final DnsName apex;
    private final ZoneDraft draft;
    private final List<SteeredHost> hosts;

    /** The index of a host by its name in the draft. */
    private final Map<Integer, Integer> hostsByName = new HashMap<>();

    private final List<Integer> wildcards = new ArrayList<>();
    private final AnswerTemplateWriter writer;
    private final List<Finding> problems = new ArrayList<>();
    private final List<Finding> warnings = new ArrayList<>();

    /**
     * The records of the name in hand by type, then as they came: the type above the 32 bits of where it is in the
     * draft.
     */
    private long[] records = new long[16];

    private int count;

    ZoneCompiler(DnsName apex, ZoneDraft draft, List<SteeredHost> hosts) {
        this.apex = apex;
        this.draft = draft;
        this.hosts = hosts;
        writer = new AnswerTemplateWriter(apex);
    }

    /** Adds a record that is of no file. */
    void add(ResourceRecord record) {
        if (record.owner().isWithin(apex)) {
            draft.add(record);
        } else {
            problem(record.owner(), 0, record + ": outside the zone (expected: a name at or below " + apex + ")");
        }
    }

    /**
     * Adds a record within the zone, unless the records so far have its name and type, make its name an alias, or hide
     * it behind a delegation or a DNAME.
     */
    void addDefault(ResourceRecord record) {
        DnsName owner = record.owner();
        int own = find(owner);
        if (own != ZoneDraft.NONE) {
            for (int other = draft.newest(own); other != ZoneDraft.NONE; other = draft.before(other)) {
                if (draft.type(other) == record.data().code() || draft.type(other) == DnsRecordType.CNAME.code()) {
                    return;
                }
            }
            if (occludingFlag(own, owner.equals(apex)) == Zone.CUT) {
                return;
            }
        }
        for (DnsName above = owner; !above.equals(apex); ) {
            above = above.parent();
            int name = find(above);
            if (name != ZoneDraft.NONE && occludingFlag(name, above.equals(apex)) != 0) {
                return;
            }
        }
        draft.add(record);
    }

    private int find(DnsName name) {
        return draft.find(name.toWire(), 0, name.length());
    }

    List<Finding> problems() {
        return problems;
    }

    List<Finding> warnings() {
        return warnings;
    }

    /** Null if there are {@link #problems()}. */
    @Nullable
    Zone compile() {
        int top = draft.name(apex);
        addHosts();
        if (addNamesBetween(top)) {
            markOccluded(top);
        }
        var arena = new WireBuffer((int) Math.min(draft.compiledOctets(), Integer.MAX_VALUE / 2));
        arena.u8(0); // so that no node has the offset 0
        for (int name = draft.firstName(); draft.isName(name); name = draft.nextName(name)) {
            gather(name);
            check(name, top);
            if (problems.isEmpty()) {
                draft.setCompiled(name, arena.length());
                store(name, arena);
            }
        }
        if (!problems.isEmpty()) {
            return null;
        }
        for (int wildcard : wildcards) {
            int parent = draft.compiled(draft.parent(wildcard));
            arena.setU32(parent + 1 + arena.u8At(parent) + 1, draft.compiled(wildcard));
        }
        int negative = arena.length();
        storeNegative(top, arena);
        int apexNode = draft.compiled(top);
        return new Zone(apex, arena.release(), draft.releaseTable(), apexNode, negative, draft.count(), hosts);
    }

    private void addHosts() {
        for (int i = 0; i < hosts.size(); i++) {
            DnsName name = hosts.get(i).name();
            if (!name.isWithin(apex)) {
                problem(name, 0, name + " host: outside the zone (expected: a name at or below " + apex + ")");
            } else if (hostsByName.putIfAbsent(draft.name(name), i) != null) {
                problem(name, 0, name + " host: defined twice");
            } else {
                draft.setFlag(draft.name(name), Zone.HOST);
            }
        }
    }

    /**
     * Adds empty non-terminals, and marks wildcards, delegations and DNAMEs. Returns whether the zone has a delegation
     * or a DNAME.
     */
    private boolean addNamesBetween(int top) {
        boolean occludes = false;
        for (int name = draft.firstName(); draft.isName(name); name = draft.nextName(name)) {
            int flag = occludingFlag(name, name == top);
            if (flag != 0) {
                draft.setFlag(name, flag);
                occludes = true;
            }
            if (name == top) {
                continue;
            }
            int parent = draft.isChildOf(name, apex) ? top : draft.parent(name);
            if (draft.isWildcard(name)) {
                draft.setFlag(parent, Zone.WILDCARD_CHILD);
                wildcards.add(name);
            }
        }
        return occludes;
    }

    /** Returns {@link Zone#CUT}, {@link Zone#DNAME} or 0. A delegation also hides a DNAME beside it. */
    private int occludingFlag(int name, boolean isTop) {
        int flag = 0;
        for (int record = draft.newest(name); record != ZoneDraft.NONE; record = draft.before(record)) {
            if (draft.type(record) == DnsRecordType.NS.code() && !isTop) {
                return Zone.CUT;
            } else if (draft.type(record) == DnsRecordType.DNAME.code()) {
                flag = Zone.DNAME;
            }
        }
        return flag;
    }

    private void markOccluded(int top) {
        for (int name = draft.firstName(); draft.isName(name); name = draft.nextName(name)) {
            if (occluder(name, top) != ZoneDraft.NONE) {
                draft.setFlag(name, Zone.OCCLUDED);
            }
        }
    }

    /** The highest delegation or DNAME above a name, or {@link ZoneDraft#NONE}. */
    private int occluder(int name, int top) {
        int highest = ZoneDraft.NONE;
        int above = name;
        while (above != top) {
            above = draft.isChildOf(above, apex) ? top : draft.parent(above);
            if (has(above, Zone.CUT | Zone.DNAME)) {
                highest = above;
            }
        }
        return highest;
    }

    private boolean has(int name, int flags) {
        return (draft.flags(name) & flags) != 0;
    }

    private void problem(DnsName name, int place, String text) {
        if (problems.size() < MAX_FINDINGS) {
            problems.add(new Finding(name, place, text));
        }
    }

    /** Of a file that is only worth a warning, of anything else a problem. */
    private void inconsistent(int name, int place, String text) {
        if (place == 0) {
            problem(draft.toDnsName(name), place, text);
        } else if (warnings.size() < MAX_FINDINGS) {
            warnings.add(new Finding(draft.toDnsName(name), place, text));
        }
    }

    // The records of the name in hand.

    private void gather(int name) {
        count = 0;
        for (int record = draft.newest(name); record != ZoneDraft.NONE; record = draft.before(record)) {
            if (count == records.length) {
                records = Arrays.copyOf(records, 2 * count);
            }
            records[count++] = (long) draft.type(record) << 32 | record;
        }
        if (count > 1) {
            Arrays.sort(records, 0, count);
        }
    }

    private int record(int index) {
        return (int) records[index];
    }

    private int type(int index) {
        return (int) (records[index] >>> 32);
    }

    /** Where the set that begins at {@code index} ends. */
    private int endOfSet(int index) {
        int end = index + 1;
        while (end < count && type(end) == type(index)) {
            end++;
        }
        return end;
    }

    /** The first record of a type, or {@code count}. */
    private int indexOf(DnsRecordType type) {
        int index = 0;
        while (index < count && type(index) < type.code()) {
            index++;
        }
        return index < count && type(index) == type.code() ? index : count;
    }

    private int countOf(DnsRecordType type) {
        int index = indexOf(type);
        return index == count ? 0 : endOfSet(index) - index;
    }

    private boolean has(DnsRecordType type) {
        return indexOf(type) < count;
    }

    private void check(int name, int top) {
        boolean isTop = name == top;
        boolean isPlain = count == 0
                || (count == 1 && type(0) != DnsRecordType.SOA.code() && type(0) != DnsRecordType.CNAME.code());
        if (isPlain && !isTop && draft.flags(name) == 0) {
            return; // as most are: nothing that could contradict it
        }
        checkSets(name);
        boolean isBelowCut = has(name, Zone.OCCLUDED);
        if (isRedirected(name)) {
            checkRedirected(name, occluder(name, top));
            return;
        }
        int dnames = countOf(DnsRecordType.DNAME);
        if (dnames > 1) {
            problem(name, DnsRecordType.DNAME, " DNAME: " + dnames + " records (expected: one)");
        }
        if (has(DnsRecordType.CNAME) && !isBelowCut && (count > 1 || has(name, Zone.HOST))) {
            problem(name, DnsRecordType.CNAME, " CNAME: a name with a CNAME record cannot have other records");
        }
        if (isTop && !has(DnsRecordType.NS)) {
            problem(name, DnsRecordType.NS, " NS: missing. The zone needs at least one NS record.");
        }
        int soas = countOf(DnsRecordType.SOA);
        if (soas != (isTop ? 1 : 0)) {
            problem(
                    name,
                    DnsRecordType.SOA,
                    " SOA: " + soas + " records (expected: one, at " + apex + ")" + missingDot(name));
        }
        if (has(name, Zone.CUT) && draft.isWildcard(name)) {
            problem(name, DnsRecordType.NS, " NS: a wildcard name cannot be delegated");
        }
        if (has(name, Zone.CUT) || isBelowCut) {
            checkDelegated(name, isBelowCut);
        }
        DnsRecordType address = has(DnsRecordType.A) ? DnsRecordType.A : DnsRecordType.AAAA;
        if (has(name, Zone.HOST) && has(address)) {
            problem(name, address, " host: has both a DNS policy and A or AAAA records. Remove the records.");
        }
        if (has(DnsRecordType.CNAME)) {
            draft.setFlag(name, Zone.ALIAS);
        }
    }

    /** Advice for an owner that is the zone's name without its trailing dot, as in Cloudflare's exports. */
    private String missingDot(int name) {
        boolean isDoubled = draft.toDnsName(name)
                .toString()
                .equalsIgnoreCase(apex.toString().repeat(2));
        return isDoubled ? ". A name without a trailing dot is relative to the zone: write " + apex + " or @" : "";
    }

    /** @param type of the record whose place is told */
    private void problem(int name, DnsRecordType type, String text) {
        DnsName whole = draft.toDnsName(name);
        problem(whole, has(type) ? draft.place(record(indexOf(type))) : 0, whole + text);
    }

    /** Leaves out what is there twice. */
    private void checkSets(int name) {
        int sets = 0;
        int kept = 0;
        for (int index = 0, end; index < count; index = end) {
            end = endOfSet(index);
            sets++;
            int first = kept;
            for (int i = index; i < end; i++) {
                if (i == index || isOneMore(name, first, kept, record(i))) {
                    records[kept++] = records[i];
                }
            }
        }
        count = kept;
        if (sets > MAX_SETS) {
            problem(
                    name,
                    DnsRecordType.of(type(0)),
                    " has records of " + sets + " types (expected: at most " + MAX_SETS + ")");
        }
    }

    /** Whether a record belongs to the set {@code records[first..end)}, and is not in it yet. */
    private boolean isOneMore(int name, int first, int end, int record) {
        int place = draft.place(record);
        if ((place == 0) != (draft.place(record(first)) == 0)) {
            problem(
                    draft.toDnsName(name),
                    0,
                    shown(name, record)
                            + ": defined in both the zone file and the configuration. Keep them in one place.");
            return false;
        }
        int ttlSeconds = draft.ttlSeconds(record(first));
        if (draft.ttlSeconds(record) != ttlSeconds) {
            inconsistent(
                    name,
                    place,
                    shown(name, record) + " ttl: " + draft.ttlSeconds(record) + " (expected: " + ttlSeconds
                            + ", like the other records of this name and type; RFC 2181, section 5.2)");
        }
        if (isAmong(first, end, record)) {
            if (place == 0) {
                inconsistent(name, place, shown(name, record) + ": duplicate record");
            }
            return false;
        }
        return true;
    }

    private String shown(int name, int record) {
        return draft.toDnsName(name) + " " + DnsRecordType.shown(draft.type(record));
    }

    private boolean isAmong(int first, int end, int record) {
        for (int i = first; i < end; i++) {
            if (draft.isSameData(record(i), record)) {
                return true;
            }
        }
        return false;
    }

    /** Leaves out all records of a name below a DNAME (RFC 6672, section 2.4). */
    private void checkRedirected(int name, int dname) {
        String text = ": hidden by the DNAME record of " + draft.toDnsName(dname)
                + ". A DNAME owner cannot have names below it.";
        for (int i = 0; i < count; i++) {
            inconsistent(name, draft.place(record(i)), shown(name, record(i)) + text);
        }
        count = 0;
        if (has(name, Zone.HOST)) {
            problem(name, DnsRecordType.DNAME, " host" + text);
        }
    }

    /** Leaves out what a delegation hides. */
    private void checkDelegated(int name, boolean isBelowCut) {
        int kept = 0;
        for (int i = 0; i < count; i++) {
            int type = type(i);
            boolean isGlue = type == DnsRecordType.A.code() || type == DnsRecordType.AAAA.code();
            boolean isOfCut = type == DnsRecordType.NS.code() || type == DnsRecordType.DS.code();
            if (isGlue || (isOfCut && !isBelowCut)) {
                records[kept++] = records[i];
            } else {
                inconsistent(
                        name,
                        draft.place(record(i)),
                        draft.toDnsName(name) + " " + DnsRecordType.shown(type)
                                + ": hidden by a delegation (expected: only A and AAAA at or below a delegation, and"
                                + " DS at it)");
            }
        }
        count = kept;
        if (has(name, Zone.HOST)) {
            problem(
                    name,
                    DnsRecordType.NS,
                    " host: hidden by a delegation. A host cannot be at or below a delegated name.");
        }
    }

    private void store(int name, WireBuffer arena) {
        int flags = draft.flags(name);
        arena.u8(draft.nameOctets(name));
        arena.bytes(draft.nameArray(), draft.nameAt(name), draft.nameOctets(name));
        arena.u8(flags);
        if ((flags & Zone.WILDCARD_CHILD) != 0) {
            arena.u32(0); // set when it is known where that is
        }
        if ((flags & Zone.HOST) != 0) {
            arena.u32(hostsByName.getOrDefault(name, 0));
        }
        int setsAt = arena.length();
        arena.u8(0);
        int sets = 0;
        if ((flags & Zone.OCCLUDED) == 0) {
            for (int index = 0, end; index < count; index = end) {
                end = endOfSet(index);
                if ((flags & Zone.CUT) == 0 || type(index) == DnsRecordType.DS.code()) {
                    storeSet(name, index, end, arena);
                    sets++;
                }
            }
            if ((flags & Zone.CUT) != 0) {
                storeReferral(name, arena);
                sets++;
            }
        }
        arena.setU8(setsAt, sets);
        if ((flags & Zone.ALIAS) != 0) {
            int target = record(0);
            arena.bytes(draft.dataArray(), draft.dataAt(target), draft.dataEnd(target) - draft.dataAt(target));
        }
    }

    private void storeSet(int name, int from, int to, WireBuffer arena) {
        writer.clear();
        write(from, to);
        if (isStorable(name, type(from))) {
            writer.store(arena, type(from), to - from, /* glue= */ 0);
        }
    }

    private void write(int from, int to) {
        int ttlSeconds = draft.ttlSeconds(record(from));
        for (int i = from; i < to && writer.length() <= AnswerTemplateWriter.MAX_OCTETS; i++) {
            int record = record(i);
            writer.own(ttlSeconds, type(i), draft.dataArray(), draft.dataAt(record), draft.dataEnd(record));
        }
    }

    private boolean isStorable(int name, int type) {
        boolean fits = writer.length() <= AnswerTemplateWriter.MAX_OCTETS;
        if (!fits) {
            problem(
                    name,
                    DnsRecordType.of(type),
                    " " + DnsRecordType.shown(type) + ": the records exceed " + AnswerTemplateWriter.MAX_OCTETS
                            + " octets and do not fit in a DNS message");
        }
        return fits;
    }

    /** The NS records, then the addresses of those servers that the zone knows: RFC 9471 wants all of them. */
    private void storeReferral(int cut, WireBuffer arena) {
        int from = indexOf(DnsRecordType.NS);
        int to = endOfSet(from);
        writer.clear();
        write(from, to);
        long[] servers = Arrays.copyOfRange(records, from, to);
        int glue = 0;
        for (long server : servers) {
            int at = draft.dataAt((int) server);
            int host = draft.find(draft.dataArray(), at, draft.dataEnd((int) server) - at);
            glue += host == ZoneDraft.NONE || isRedirected(host) ? 0 : writeGlue(host);
        }
        if (isStorable(cut, DnsRecordType.NS.code())) {
            writer.store(arena, Zone.REFERRAL, servers.length, glue);
        }
    }

    private boolean isRedirected(int name) {
        return has(name, Zone.OCCLUDED) && has(occluder(name, draft.name(apex)), Zone.DNAME);
    }

    /** Takes the name of a server in hand. */
    private int writeGlue(int host) {
        int glue = 0;
        gather(host);
        for (int index = 0, end; index < count; index = end) {
            end = endOfSet(index);
            boolean isAddress = type(index) == DnsRecordType.A.code() || type(index) == DnsRecordType.AAAA.code();
            for (int i = index; i < end && isAddress && writer.length() <= AnswerTemplateWriter.MAX_OCTETS; i++) {
                int record = record(i);
                if (!isAmong(index, i, record)) {
                    writer.other(
                            draft.nameArray(),
                            draft.nameAt(host),
                            draft.ttlSeconds(record(index)),
                            type(i),
                            draft.dataArray(),
                            draft.dataAt(record),
                            draft.dataEnd(record));
                    glue++;
                }
            }
        }
        return glue;
    }

    /** The SOA record as negative answers have it (RFC 2308, section 5). */
    private void storeNegative(int top, WireBuffer arena) {
        gather(top);
        int soa = record(indexOf(DnsRecordType.SOA));
        int end = draft.dataEnd(soa);
        writer.clear();
        writer.own(
                (int) Math.min(draft.ttlSeconds(soa), draft.lastNumber(soa)),
                DnsRecordType.SOA.code(),
                draft.dataArray(),
                draft.dataAt(soa),
                end);
        writer.store(arena, DnsRecordType.SOA.code(), /* count= */ 1, /* glue= */ 0);
    }
}
