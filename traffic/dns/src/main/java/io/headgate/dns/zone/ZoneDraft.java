package io.headgate.dns.zone;

import io.headgate.dns.wire.AsciiCase;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsNameHash;
import io.headgate.dns.wire.RdataCodec;
import io.headgate.dns.wire.RecordData;
import io.headgate.dns.wire.ResourceRecord;
import io.headgate.dns.wire.WireBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntUnaryOperator;

/**
 * The names and records of a DNS zone before compilation. They are packed into two arrays, because an object for each
 * would take several times the memory of the zone and most of the time of reading it. Confined to one thread.
 *
 * <p>A name, numbers in network order; {@link #NONE} is no name:
 *
 * <pre>{@code
 * u32     its newest record, or NONE
 * u32     its hash
 * u32     where it is in the compiled zone, once it is
 * u8      flags, those of Zone
 * u8      octets of the name        then the name in lower case
 * }</pre>
 *
 * <p>A record:
 *
 * <pre>{@code
 * u32     the one before it of the same name, or NONE
 * u32     the place it was read from, 0 for no file
 * u32     time to live
 * u16     type
 * u16     octets of the data        then the data, names whole
 * }</pre>
 */
final class ZoneDraft {
    static final int NONE = 0;

    private static final int HASH = 4;
    private static final int COMPILED = 8;
    private static final int FLAGS = 12;
    private static final int OCTETS = 13;
    private static final int NAME = 14;

    private static final int PLACE = 4;
    private static final int TTL = 8;
    private static final int TYPE = 12;
    private static final int LENGTH = 14;
    private static final int DATA = 16;

    /** So that nothing has the offset {@link #NONE}. */
    private static final int FIRST = 1;

    private final WireBuffer names;
    private final WireBuffer records;

    /** Where names begin, by their hashes; at most half full. */
    private int[] table = new int[16];

    private int count;

    /** @param textOctets of the text that is read: a good guess spares copying */
    ZoneDraft(long textOctets) {
        // The record of a short line, such as "www A 192.0.2.1", takes as much as the line, and its name half as much
        // again.
        names = new WireBuffer((int) Math.min(textOctets + textOctets / 2, Integer.MAX_VALUE / 2));
        records = new WireBuffer((int) Math.min(textOctets, Integer.MAX_VALUE / 2));
        names.u8(0);
        records.u8(0);
    }

    /** Names that there are. */
    int count() {
        return count;
    }

    /** Octets that the compiled zone will take: right where each name has one record, and not far off elsewhere. */
    long compiledOctets() {
        return (long) names.length() + records.length() - 5L * count + 1_024;
    }

    /** The name in {@code wire[from..from + octets)}, which is made if it is not there. */
    int name(byte[] wire, int from, int octets) {
        int made = append(wire, from, octets);
        int slot = slot(made);
        if (table[slot] != NONE) {
            names.shorten(made);
            return table[slot];
        }
        table[slot] = made;
        if (2 * ++count > table.length) {
            table = new int[2 * table.length];
            enterAll(name -> name);
        }
        return made;
    }

    int name(DnsName name) {
        return name(name.toWire(), 0, name.length());
    }

    /** The name in {@code wire[from..from + octets)}, or {@link #NONE}. */
    int find(byte[] wire, int from, int octets) {
        int asked = append(wire, from, octets);
        names.shorten(asked);
        return table[slot(asked)];
    }

    /** Writes a name behind the others, where it is none of them yet. */
    private int append(byte[] wire, int from, int octets) {
        int name = names.length();
        names.u32(NONE);
        int hash = DnsNameHash.EMPTY;
        for (int i = from + octets - 1; i >= from; i--) {
            hash = DnsNameHash.extend(hash, AsciiCase.lowerCase(wire[i]));
        }
        names.u32(DnsNameHash.spread(hash));
        names.u32(NONE);
        names.u8(0);
        names.u8(octets);
        for (int i = from; i < from + octets; i++) {
            names.u8(AsciiCase.lowerCase(wire[i]));
        }
        return name;
    }

    /** The slot of the name that is equal to one, or a free one. */
    private int slot(int name) {
        byte[] octets = names.array();
        int hash = names.u32At(name + HASH);
        int slot = hash & (table.length - 1);
        while (table[slot] != NONE) {
            int other = table[slot];
            if (names.u32At(other + HASH) == hash
                    && Arrays.equals(octets, other + OCTETS, nextName(other), octets, name + OCTETS, nextName(name))) {
                break;
            }
            slot = (slot + 1) & (table.length - 1);
        }
        return slot;
    }

    /** Fills an empty table with something for each name, as they stand: in any other order each is a cache miss. */
    private void enterAll(IntUnaryOperator entry) {
        int mask = table.length - 1;
        for (int name = FIRST; isName(name); name = nextName(name)) {
            int slot = names.u32At(name + HASH) & mask;
            while (table[slot] != NONE) {
                slot = (slot + 1) & mask;
            }
            table[slot] = entry.applyAsInt(name);
        }
    }

    // Each name but the first stands right behind the one that came before it.

    int firstName() {
        return FIRST;
    }

    boolean isName(int at) {
        return at < names.length();
    }

    int nextName(int name) {
        return name + NAME + nameOctets(name);
    }

    int nameOctets(int name) {
        return names.u8At(name + OCTETS);
    }

    /** Holds the octets of names; another array after the next name that is made. */
    byte[] nameArray() {
        return names.array();
    }

    /** Where a name's octets begin. */
    int nameAt(int name) {
        return name + NAME;
    }

    DnsName toDnsName(int name) {
        return DnsName.ofWire(names.array(), nameAt(name), nextName(name));
    }

    boolean isWildcard(int name) {
        return names.u8At(nameAt(name)) == 1 && names.u8At(nameAt(name) + 1) == '*';
    }

    /** Whether a name within {@code apex} is right below it. */
    boolean isChildOf(int name, DnsName apex) {
        return nameOctets(name) - 1 - names.u8At(nameAt(name)) == apex.length();
    }

    /** The name without its first label, which is made if it is not there; the root has none. */
    int parent(int name) {
        int label = 1 + names.u8At(nameAt(name));
        return name(names.array(), nameAt(name) + label, nameOctets(name) - label);
    }

    int flags(int name) {
        return names.u8At(name + FLAGS);
    }

    void setFlag(int name, int flag) {
        names.setU8(name + FLAGS, flags(name) | flag);
    }

    /** Adds a record, its data in {@code data[from..to)}. */
    void add(int name, int place, int ttlSeconds, int type, byte[] data, int from, int to) {
        int record = records.length();
        records.u32(names.u32At(name));
        records.u32(place);
        records.u32(ttlSeconds);
        records.u16(type);
        records.u16(to - from);
        records.bytes(data, from, to - from);
        names.setU32(name, record);
    }

    void add(ResourceRecord record) {
        var data = new WireBuffer(32);
        RdataCodec.append(record.data(), data);
        add(name(record.owner()), 0, record.ttlSeconds(), record.data().code(), data.array(), 0, data.length());
    }

    /** The record that came last of a name's, or {@link #NONE}. */
    int newest(int name) {
        return names.u32At(name);
    }

    /** The one of the same name that came before, or {@link #NONE}. */
    int before(int record) {
        return records.u32At(record);
    }

    int place(int record) {
        return records.u32At(record + PLACE);
    }

    int ttlSeconds(int record) {
        return records.u32At(record + TTL);
    }

    int type(int record) {
        return records.u16At(record + TYPE);
    }

    byte[] dataArray() {
        return records.array();
    }

    int dataAt(int record) {
        return record + DATA;
    }

    int dataEnd(int record) {
        return record + DATA + records.u16At(record + LENGTH);
    }

    /**
     * The last four octets of the data: of an SOA record, how long resolvers may remember that something is not there.
     */
    long lastNumber(int record) {
        return Integer.toUnsignedLong(records.u32At(dataEnd(record) - 4));
    }

    /** Whether two records of one type say the same; the case of names does not matter. */
    boolean isSameData(int record, int other) {
        int octets = dataEnd(record) - dataAt(record);
        int exact = Math.min(RdataCodec.beforeLastName(type(record)), octets);
        byte[] data = records.array();
        int one = dataAt(record);
        int two = dataAt(other);
        return octets == dataEnd(other) - two
                && Arrays.equals(data, one, one + exact, data, two, two + exact)
                && AsciiCase.equalsIgnoreCase(data, one + exact, data, two + exact, octets - exact);
    }

    /** The data of all records of a name, as they came. */
    List<RecordData> allData(int name) {
        var data = new ArrayList<RecordData>();
        for (int record = newest(name); record != NONE; record = before(record)) {
            data.add(RdataCodec.read(type(record), records.array(), dataAt(record), dataEnd(record)));
        }
        return data.reversed();
    }

    void setCompiled(int name, int at) {
        names.setU32(name + COMPILED, at);
    }

    int compiled(int name) {
        return names.u32At(name + COMPILED);
    }

    /** Where names are in the compiled zone, by their hashes. Nothing is found here any more. */
    int[] releaseTable() {
        Arrays.fill(table, NONE);
        enterAll(this::compiled);
        int[] released = table;
        table = new int[0];
        return released;
    }
}
