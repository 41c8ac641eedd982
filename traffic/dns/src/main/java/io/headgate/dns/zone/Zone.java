package io.headgate.dns.zone;

import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.wire.CompressionPointers;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.LookupName;
import io.headgate.dns.wire.QueryParser;
import io.headgate.dns.wire.ResourceRecord;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;

/**
 * A compiled DNS zone: every name with its pre-rendered answers, including empty non-terminals (RFC 4592, section
 * 2.2.2). Immutable; built on a control thread and read by any thread.
 *
 * <h2>How it is kept</h2>
 *
 * <p>One object per name or record costs 100 bytes and more before it holds anything, and gives the collector millions
 * of things to follow. So all names of a zone stand in one array, the arena, and an open hash table of offsets into it,
 * at most half full, finds them: one probe for a name that is there, and for another one a probe per label from the
 * apex down until a name is missing. A name with one address costs its own length, 29 octets for itself and its record,
 * and 8 to 16 of the table.
 *
 * <p>A node of the arena, numbers in network order:
 *
 * <pre>{@code
 * u8      length of the name           then the name in lower case
 * u8      flags
 * u32     offset of the wildcard below it, if it has WILDCARD_CHILD
 * u32     index of its SteeredHost, if it has HOST
 * u8      number of templates, by ascending type; each:
 *   u16     type, or REFERRAL
 *   u16     records of the owner;   u16 glue after them
 *   u16     number of patches;      u16 octets of the body
 *   u16...  patches: where in the body there is a pointer to set
 *   u8...   body
 * u8...   the target in full, if it has ALIAS
 * }</pre>
 */
public final class Zone {
    /** The most CNAMEs that one answer follows. A longer chain is a mistake; a resolver follows the rest itself. */
    public static final int MAX_ALIASES = 16;

    /**
     * Stands where types stand: the NS records of a delegation with their glue. Reserved by IANA, so nobody asks for
     * it.
     */
    public static final int REFERRAL = 0xFFFF;

    /** Names below it are somebody else's. */
    public static final int CUT = 1;

    /** Below a delegation or a DNAME, and never answered from. An address below a delegation is glue. */
    static final int OCCLUDED = 2;

    /** Its one template is a CNAME, followed by the target. */
    public static final int ALIAS = 4;

    static final int WILDCARD_CHILD = 8;
    public static final int HOST = 16;

    /** Has a DNAME record, which redirects the names below it. */
    static final int DNAME = 32;

    public static final int NONE = -1;

    private static final int TEMPLATE_HEAD = 10;

    private final DnsName apex;
    private final int apexLabels;
    private final int apexHash;
    private final byte[] lowerApex;
    private final byte[] arena;
    private final int[] table;
    private final int apexNode;
    private final int negative;
    private final List<SteeredHost> hosts;
    private final int nodes;

    /**
     * @param table offsets into the arena, 0 for none
     * @param negative offset of the template of the SOA record as negative answers have it; the nodes stand from 1
     *     up to it
     */
    Zone(DnsName apex, byte[] arena, int[] table, int apexNode, int negative, int nodes, List<SteeredHost> hosts) {
        this.apex = apex;
        this.apexLabels = apex.labelCount();
        this.apexHash = apex.hashCode();
        this.lowerApex = apex.toLowerCaseWire();
        this.arena = arena;
        this.table = table;
        this.apexNode = apexNode;
        this.negative = negative;
        this.nodes = nodes;
        this.hosts = List.copyOf(hosts);
    }

    /**
     * Compiles a zone. At the apex there are one SOA record and at least one NS record; NS records elsewhere delegate,
     * and at and below them there may only be addresses, their glue, and DS records beside them.
     *
     * @param records of class IN, at or below the apex
     * @param hosts names whose addresses depend on client and health; they have no A, AAAA and CNAME records besides
     * @throws InvalidZoneException if they do not make a zone; it says all that is wrong
     * @throws IllegalStateException if it takes more than 2 GiB compiled, some 30 million names
     */
    public static Zone of(DnsName apex, List<ResourceRecord> records, List<SteeredHost> hosts) {
        return of(apex, records, hosts, /* defaults= */ List.of());
    }

    /**
     * Like {@link #of(DnsName, List, List)}, with default records.
     *
     * @param defaults records at or below the apex. Each is left out if the zone has its name and type, or cannot have
     *     it because of an alias, a delegation or a DNAME.
     */
    public static Zone of(
            DnsName apex, List<ResourceRecord> records, List<SteeredHost> hosts, List<ResourceRecord> defaults) {
        var compiler = new ZoneCompiler(apex, new ZoneDraft(24L * records.size()), hosts);
        records.forEach(compiler::add);
        defaults.forEach(compiler::addDefault);
        Zone zone = compiler.compile();
        if (zone == null) {
            throw new InvalidZoneException(
                    apex,
                    compiler.problems().stream()
                            .map(problem -> new InvalidZoneException.Problem(problem.name(), problem.message()))
                            .toList());
        }
        return zone;
    }

    /**
     * The same zone with other settings of its hosts. Costs nothing: what is compiled knows only their names.
     *
     * @throws IllegalArgumentException unless they are the same names in the same order
     */
    public Zone with(List<SteeredHost> changed) {
        List<DnsName> before = hosts.stream().map(SteeredHost::name).toList();
        if (!changed.stream().map(SteeredHost::name).toList().equals(before)) {
            throw new IllegalArgumentException("hosts: " + changed + " (expected: " + before + ")");
        }
        return new Zone(apex, arena, table, apexNode, negative, nodes, changed);
    }

    /** The name of the zone. */
    public DnsName apex() {
        return apex;
    }

    /** The hosts whose addresses depend on client and health. */
    public List<SteeredHost> hosts() {
        return hosts;
    }

    /** Names, empty non-terminals with them. */
    public int size() {
        return nodes;
    }

    /**
     * The host by which a name is answered: its own, that of a wildcard, or that of the name it is an alias of; not for
     * the hot path.
     */
    public Optional<SteeredHost> hostOf(DnsName name) {
        var lookup = new LookupName();
        lookup.read(name.toWire(), 0, name.length());
        for (int aliases = 0; aliases < MAX_ALIASES && lookup.toName().isWithin(apex); aliases++) {
            int node = find(lookup);
            if (node != NONE && redirects(node, lookup)) {
                if (!substitute(node, lookup, lookup)) {
                    return Optional.empty();
                }
                continue;
            }
            if (node == NONE || (flags(node) & (HOST | ALIAS)) == 0) {
                return Optional.empty();
            }
            if ((flags(node) & HOST) != 0) {
                return Optional.of(hosts.get(host(node)));
            }
            readTarget(firstTemplate(node), lookup);
        }
        return Optional.empty();
    }

    /** Returns whether another zone was compiled from the same records and host names, in the same order. */
    public boolean hasSameRecords(Zone other) {
        return Arrays.equals(arena, other.arena);
    }

    /** The answers that a name has, in ascending order of their use to a client. */
    public enum Presence {
        ABSENT,
        /** Records other than addresses, such as MX or TXT. */
        RECORDS,
        /** Addresses, or an alias or delegation that may lead to some. */
        ADDRESSES
    }

    /** Returns the answers for a name within this zone, including those of a wildcard. Not for the hot path. */
    public Presence presence(DnsName name) {
        var lookup = new LookupName();
        lookup.read(name.toWire(), 0, name.length());
        int node = find(lookup);
        return node == NONE ? Presence.ABSENT : presence(node);
    }

    private Presence presence(int node) {
        if ((flags(node) & (HOST | ALIAS | CUT | DNAME)) != 0
                || template(node, DnsRecordType.A.code()) != NONE
                || template(node, DnsRecordType.AAAA.code()) != NONE) {
            return Presence.ADDRESSES;
        }
        return firstTemplate(node) == NONE ? Presence.ABSENT : Presence.RECORDS;
    }

    /** Visits each name that has answers of its own. Not for the hot path. */
    public void forEachName(BiConsumer<DnsName, Presence> visitor) {
        forEachNode(node -> {
            Presence presence = (flags(node) & OCCLUDED) == 0 ? presence(node) : Presence.ABSENT;
            if (presence != Presence.ABSENT) {
                visitor.accept(name(node), presence);
            }
        });
    }

    /** Returns whether the first label of a node's name is an asterisk. */
    public boolean isWildcard(int node) {
        return arena[node + 1] == 1 && arena[node + 2] == '*';
    }

    /** Octets of memory that the compiled zone takes, without its hosts. */
    public long bytes() {
        return arena.length + 4L * table.length;
    }

    /** {@code example.com., 12 names}. */
    @Override
    public String toString() {
        return apex + ", " + nodes + (nodes == 1 ? " name" : " names");
    }

    /** Shows the node of every name as they stand in the arena: by the table, each would miss the processor's cache. */
    void forEachNode(IntConsumer visitor) {
        for (int node = firstNode(); node != NONE; node = nextNode(node)) {
            visitor.accept(node);
        }
    }

    public int firstNode() {
        return 1;
    }

    /** Returns the next node in the arena, or {@link #NONE}. */
    public int nextNode(int node) {
        int next = behindNode(node);
        return next < negative ? next : NONE;
    }

    /** Returns the name of a node. Not for the hot path. */
    public DnsName name(int node) {
        return DnsName.ofWire(arena, node + 1, node + 1 + nameOctets(node));
    }

    public void readName(int node, LookupName into) {
        into.read(arena, node + 1, arena.length);
    }

    /** Returns the node of this zone that has the name of a node in another zone, or {@link #NONE}. */
    public int counterpart(Zone other, int node, LookupName scratch) {
        other.readName(node, scratch);
        return node(scratch, 0);
    }

    /** Returns whether a template has the same records as one of another zone with the same apex. */
    public boolean isSameTemplate(int template, Zone other, int others) {
        return Arrays.equals(arena, template, behind(template), other.arena, others, other.behind(others));
    }

    /** Returns the longest TTL of any record or host. Visits the whole zone. */
    public int maxTtlSeconds() {
        int most = hosts.stream().mapToInt(SteeredHost::ttlSeconds).max().orElse(0);
        for (int node = firstNode(); node != NONE; node = nextNode(node)) {
            int template = firstTemplate(node);
            for (int left = templateCount(node); left > 0; left--) {
                most = Math.max(most, ttlSeconds(template));
                template = nextTemplate(template);
            }
        }
        return most;
    }

    private int behindNode(int node) {
        int at = templates(node);
        for (int left = arena[at++] & 0xFF; left > 0; left--) {
            at = behind(at);
        }
        if ((flags(node) & ALIAS) == 0) {
            return at;
        }
        while (arena[at] != 0) {
            at += 1 + arena[at];
        }
        return at + 1;
    }

    /** The node of the apex. */
    public int apexNode() {
        return apexNode;
    }

    /** What tells this zone from others, nearly always. */
    public int apexHash() {
        return apexHash;
    }

    public boolean isRoot() {
        return apexLabels == 0;
    }

    int apexLabels() {
        return apexLabels;
    }

    public int apexOctets() {
        return lowerApex.length;
    }

    /** Whether the name is the apex or below it. */
    public boolean contains(LookupName name) {
        return name.labels() >= apexLabels && isApex(name, name.labels() - apexLabels);
    }

    /** Whether the name's suffix from {@code label} on is the apex. */
    boolean isApex(LookupName name, int label) {
        int from = name.start(label);
        return Arrays.equals(name.octets, from, name.length(), lowerApex, 0, lowerApex.length);
    }

    /**
     * The name's own node if the zone has one, be it below a delegation.
     *
     * @param label the name counts from this label on
     */
    private int node(LookupName name, int label) {
        int mask = table.length - 1;
        int slot = name.hash(label) & mask;
        int from = name.start(label);
        int length = name.length() - from;
        while (true) {
            int node = table[slot];
            if (node == 0) {
                return NONE;
            }
            if ((arena[node] & 0xFF) == length
                    && Arrays.equals(arena, node + 1, node + 1 + length, name.octets, from, from + length)) {
                return node;
            }
            slot = (slot + 1) & mask;
        }
    }

    /** Whether the zone has this name itself, rather than through a wildcard. */
    public boolean has(LookupName name) {
        return node(name, 0) != NONE;
    }

    /**
     * Finds what a name within this zone is answered from: RFC 1034, section 4.3.2, step 3, with the wildcards of RFC
     * 4592.
     *
     * @return the offset of a node: the name's own, the delegation or DNAME it is below, or the wildcard it matches;
     *     {@link #NONE} if the name does not exist
     */
    public int find(LookupName name) {
        int own = node(name, 0);
        if (own != NONE && (flags(own) & OCCLUDED) == 0) {
            return own;
        }
        if ((flags(apexNode) & DNAME) != 0) {
            return apexNode;
        }
        int closest = apexNode;
        for (int label = name.labels() - apexLabels - 1; label >= 0; label--) {
            int node = node(name, label);
            if (node == NONE) {
                break;
            }
            if ((flags(node) & (CUT | DNAME)) != 0) {
                return node;
            }
            closest = node;
        }
        return (flags(closest) & WILDCARD_CHILD) == 0 ? NONE : u32(flagsAt(closest) + 1);
    }

    /**
     * Whether a DNAME record of the node applies to the name. It does not apply to its own owner, nor to a name that
     * matches the owner as a wildcard (RFC 6672, sections 2.3 and 3.3).
     */
    public boolean redirects(int node, LookupName name) {
        if ((flags(node) & DNAME) == 0) {
            return false;
        }
        for (int label = 1; label <= name.labels(); label++) {
            if (name.length() - name.start(label) == nameOctets(node)) {
                return node(name, label) == node;
            }
        }
        return false;
    }

    /**
     * Replaces the node's name, at the end of a name that it {@link #redirects}, with the target of its DNAME record.
     *
     * @return false if the result would be too long
     */
    public boolean substitute(int node, LookupName name, LookupName into) {
        int template = template(node, DnsRecordType.DNAME.code());
        int target = body(template) + AnswerTemplateWriter.DATA_OFFSET;
        return into.join(name, name.length() - nameOctets(node), arena, target, behind(template));
    }

    private int flagsAt(int node) {
        return node + 1 + (arena[node] & 0xFF);
    }

    public int flags(int node) {
        return arena[flagsAt(node)];
    }

    /** Octets of the node's name, the root's with them. */
    public int nameOctets(int node) {
        return arena[node] & 0xFF;
    }

    /** Writes the node's name but for the end that it shares with the apex. */
    public int copyNameBeforeApex(int node, byte[] out, int at) {
        int count = nameOctets(node) - lowerApex.length;
        System.arraycopy(arena, node + 1, out, at, count);
        return count;
    }

    /** The index in {@link #hosts()} of a node that has HOST. */
    public int host(int node) {
        int at = flagsAt(node);
        return u32(at + 1 + ((arena[at] & WILDCARD_CHILD) == 0 ? 0 : 4));
    }

    private int templates(int node) {
        int at = flagsAt(node);
        int flags = arena[at];
        return at + 1 + ((flags & WILDCARD_CHILD) == 0 ? 0 : 4) + ((flags & HOST) == 0 ? 0 : 4);
    }

    /** The node's template of a type, or {@link #NONE}. */
    public int template(int node, int type) {
        int at = templates(node);
        int left = arena[at++] & 0xFF;
        for (; left > 0; left--) {
            int found = u16(at);
            if (found >= type) {
                return found == type ? at : NONE;
            }
            at = behind(at);
        }
        return NONE;
    }

    /** The node's first template, or {@link #NONE}. */
    public int firstTemplate(int node) {
        int at = templates(node);
        return arena[at] == 0 ? NONE : at + 1;
    }

    public int templateCount(int node) {
        return arena[templates(node)] & 0xFF;
    }

    /** Returns the node's next template. It has a meaning only within the {@link #templateCount}. */
    public int nextTemplate(int template) {
        return behind(template);
    }

    /** Returns the record type of a template, or {@link #REFERRAL}. */
    public int type(int template) {
        return u16(template);
    }

    public int ttlSeconds(int template) {
        return u32(body(template) + AnswerTemplateWriter.TTL_OFFSET);
    }

    /** The template of the SOA record with the time to live of negative answers (RFC 2308). */
    public int negative() {
        return negative;
    }

    private int behind(int template) {
        return body(template) + bodyOctets(template);
    }

    public int records(int template) {
        return u16(template + 2);
    }

    public int glue(int template) {
        return u16(template + 4);
    }

    public int bodyOctets(int template) {
        return u16(template + 8);
    }

    private int body(int template) {
        return template + TEMPLATE_HEAD + 2 * u16(template + 6);
    }

    /** Reads the target of a node's CNAME template. */
    public void readTarget(int template, LookupName into) {
        into.read(arena, behind(template), arena.length);
    }

    /**
     * Writes a template from its octet {@code skip} on into a message and sets its pointers.
     *
     * @param message where in {@code out} the message begins
     * @param at where in {@code out} to write
     * @param skip 0, or 2 if the owner of the first record has been written already
     * @param ownerAt where in the message the owner is
     * @param apexAt where in the message the apex is
     */
    public void write(int template, byte[] out, int message, int at, int skip, int ownerAt, int apexAt) {
        int octets = bodyOctets(template);
        int base = at - skip;
        System.arraycopy(arena, body(template) + skip, out, at, octets - skip);
        int patches = u16(template + 6);
        for (int i = 0; i < patches; i++) {
            int patch = u16(template + TEMPLATE_HEAD + 2 * i);
            int to = base + patch;
            int pointer = (out[to] & 0xFF) << 8 | (out[to + 1] & 0xFF);
            CompressionPointers.set(out, to, pointer == AnswerTemplateWriter.APEX ? apexAt : base - message + pointer);
        }
        if (ownerAt != QueryParser.HEADER_OCTETS) {
            CompressionPointers.setOwners(out, base, skip, records(template), ownerAt);
        }
    }

    private int u16(int at) {
        return (arena[at] & 0xFF) << 8 | (arena[at + 1] & 0xFF);
    }

    private int u32(int at) {
        return u16(at) << 16 | u16(at + 2);
    }
}
