package io.headgate.dns.zone;

import io.headgate.dns.wire.CompressionTable;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.LookupName;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.RdataCodec;
import io.headgate.dns.wire.RecordData;
import io.headgate.dns.wire.RecordSet;
import io.headgate.dns.wire.WireBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Pre-renders DNS records into wire-format templates, so that answering only copies octets and sets a few compression
 * pointers. Confined to one thread.
 *
 * <p>Where a template will stand in a message is not known, but three things are: where the owner's name is (usually
 * the question), that the zone's apex is the end of the question, and where names within the template are. So:
 *
 * <ul>
 *   <li>an owner is the pointer {@link #OWNER}, right as it is for answers to the question, and found again by walking
 *       over the records if they answer for the target of a CNAME;
 *   <li>names end with a pointer to the apex (16 bits, {@link #APEX}) or to a name in the same template (16 bits, its
 *       offset). The places of both are listed as patches.
 * </ul>
 *
 * <p>Compressed are only names that RFC 3597, section 4 lets be: those of the types of RFC 1035.
 */
public final class AnswerTemplateWriter {
    /** A pointer to the name of the question, which always stands behind the header. */
    static final int OWNER = 0xC00C;

    /** Stands for a pointer to the apex. */
    static final int APEX = 0xFFFF;

    /**
     * Names behind this offset are not pointed to, so that pointers, of 14 bits, reach them wherever the template
     * stands: behind the header, the question and as many CNAMEs as are followed.
     */
    static final int MAX_TARGET = 8_192;

    /** The most octets of a template, so that a message over TCP always has room for it. */
    static final int MAX_OCTETS = 60_000;

    /** The offset of the data in a record whose owner is a pointer. */
    public static final int DATA_OFFSET = 12;

    /** The offset of the TTL in such a record. */
    public static final int TTL_OFFSET = 6;

    private static final int CLASS_IN = 1;

    private final byte[] lowerApex;
    private final WireBuffer body = new WireBuffer(32);
    private final WireBuffer patches = new WireBuffer(16);

    /** Null before a name was to be compressed: most templates have addresses only. */
    private @Nullable CompressionTable offsets;

    public AnswerTemplateWriter(DnsName apex) {
        lowerApex = apex.toLowerCaseWire();
    }

    /** Begins another template. */
    void clear() {
        body.shorten(0);
        patches.shorten(0);
        if (offsets != null) {
            offsets.clear();
        }
    }

    /** Appends a record whose owner is that of the template. */
    public void own(int ttlSeconds, RecordData data) {
        var octets = new WireBuffer(32);
        RdataCodec.append(data, octets);
        own(ttlSeconds, data.code(), octets.array(), 0, octets.length());
    }

    /** Returns the index after the record at {@code octets[record]}, whose owner is a pointer. */
    public static int afterRecord(byte[] octets, int record) {
        int data = record + DATA_OFFSET;
        return data + ((octets[data - 2] & 0xFF) << 8 | (octets[data - 1] & 0xFF));
    }

    /** Renders an RRset, without compression in its data. */
    public static byte[] render(RecordSet set) {
        var records = new WireBuffer(128);
        for (OctetString data : set.data()) {
            records.u16(OWNER);
            records.u16(set.type());
            records.u16(CLASS_IN);
            records.u32(set.ttlSeconds());
            records.u16(data.length());
            data.appendTo(records);
        }
        return records.toByteArray();
    }

    /** As above, its data in {@code octets[from..to)} with whole names. */
    void own(int ttlSeconds, int type, byte[] octets, int from, int to) {
        body.u16(OWNER);
        record(ttlSeconds, type, octets, from, to);
    }

    /** Appends a record of another owner, whose name is in {@code names} at {@code ownerAt}: glue. */
    void other(byte[] names, int ownerAt, int ttlSeconds, int type, byte[] octets, int from, int to) {
        compressed(names, ownerAt, names.length);
        record(ttlSeconds, type, octets, from, to);
    }

    private void record(int ttlSeconds, int type, byte[] octets, int from, int to) {
        body.u16(type);
        body.u16(CLASS_IN);
        body.u32(ttlSeconds);
        int lengthAt = body.length();
        body.u16(0);
        int at = from;
        if (type == DnsRecordType.MX.code()) {
            body.bytes(octets, at, 2);
            at += 2;
        }
        if (hasCompressedName(type)) {
            at = compressed(octets, at, to);
        }
        if (type == DnsRecordType.SOA.code()) {
            at = compressed(octets, at, to);
        }
        body.bytes(octets, at, to - at);
        body.setU16(lengthAt, body.length() - lengthAt - 2);
    }

    private static boolean hasCompressedName(int type) {
        return type == DnsRecordType.NS.code()
                || type == DnsRecordType.CNAME.code()
                || type == DnsRecordType.SOA.code()
                || type == DnsRecordType.PTR.code()
                || type == DnsRecordType.MX.code();
    }

    /** Appends the name at {@code octets[from]}, which ends before {@code to}, and gives the index behind it. */
    private int compressed(byte[] octets, int from, int to) {
        CompressionTable names = offsets == null ? new CompressionTable() : offsets;
        offsets = names;
        LookupName name = names.name;
        int behind = name.read(octets, from, to);
        int begin = body.length();
        for (int label = 0; label < name.labels(); label++) {
            int start = name.start(label);
            int target = isApex(name, start) ? APEX : names.find(label);
            if (target != CompressionTable.NONE) {
                body.bytes(octets, from, start);
                patches.u16(body.length());
                body.u16(target);
                return behind;
            }
            if (begin + start < MAX_TARGET) {
                names.put(label, begin + start);
            }
        }
        body.bytes(octets, from, name.length());
        return behind;
    }

    private boolean isApex(LookupName name, int start) {
        return Arrays.equals(name.octets, start, name.length(), lowerApex, 0, lowerApex.length);
    }

    int length() {
        return body.length();
    }

    /** The body alone; whole if no name was compressed. */
    public byte[] body() {
        return body.toByteArray();
    }

    /**
     * Appends the template to the arena as {@link Zone} reads it.
     *
     * @param type the type's code, or {@link Zone#REFERRAL}
     * @param count records of the template's owner
     * @param glue records after them
     */
    void store(WireBuffer arena, int type, int count, int glue) {
        arena.u16(type);
        arena.u16(count);
        arena.u16(glue);
        arena.u16(patches.length() / 2);
        arena.u16(body.length());
        arena.bytes(patches.array(), 0, patches.length());
        arena.bytes(body.array(), 0, body.length());
    }
}
