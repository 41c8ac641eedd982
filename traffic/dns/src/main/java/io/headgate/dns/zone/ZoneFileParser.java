package io.headgate.dns.zone;

import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.EntryFields;
import io.headgate.dns.wire.RdataParser;
import io.headgate.dns.wire.RecordData;
import io.headgate.dns.wire.RecordTypeNames;
import io.headgate.dns.wire.ResourceRecord;
import io.headgate.dns.wire.TtlParser;
import io.headgate.dns.wire.UncommonRecordType;
import io.headgate.dns.wire.WireBuffer;
import io.headgate.dns.wire.ZoneFileScanner;
import io.headgate.dns.zone.ZoneCompiler.Finding;
import io.headgate.dns.zone.ZoneFile.Outcome;
import io.headgate.dns.zone.ZoneFile.Remark;
import io.headgate.dns.zone.ZoneFile.Text;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses a zone file and the files that it includes into a {@link ZoneDraft}, without allocating an object per name or
 * record. Confined to one thread; used once.
 */
final class ZoneFileParser {
    /**
     * Files within one another. People have two or three; links of the file system can make a circle that does not look
     * like one.
     */
    private static final int MAX_DEPTH = 16;

    private static final int NONE = -1;

    /** The lines from one on have the places from one on, until the next part begins. */
    private record Part(int place, Text text, int line) {}

    private final DnsName apex;
    private final ZoneDraft draft;
    private final RdataParser reader = new RdataParser(this::appendName);
    private final WireBuffer owner = new WireBuffer(256);
    private final WireBuffer data = new WireBuffer(512);
    private final Deque<Text> open = new ArrayDeque<>();
    private final List<Part> parts = new ArrayList<>();
    private final List<Remark> problems = new ArrayList<>();
    private final List<Remark> warnings = new ArrayList<>();

    /** How many records of a signed zone have been left out, by type. */
    private final Map<String, Integer> unsigned = new TreeMap<>();

    private int nextPlace = 1;
    private DnsName origin;

    /**
     * The last name at the beginning of a line, in the draft; {@link ZoneDraft#NONE} if it is outside the zone, or
     * there was none.
     */
    private int name = ZoneDraft.NONE;

    private boolean hasName;

    /** Of {@code $TTL}, or what stands for it. */
    private int defaultTtlSeconds = NONE;

    /** Of the last record that had one. */
    private int lastTtlSeconds = NONE;

    /** The field that is looked at. */
    private int field;

    /** @param octets of the file, about */
    ZoneFileParser(DnsName apex, long octets) {
        this.apex = apex;
        origin = apex;
        draft = new ZoneDraft(octets);
    }

    void read(Text text) throws IOException {
        open.push(text);
        try (InputStream in = text.open()) {
            parts.add(new Part(nextPlace, text, 1));
            var scanner = ZoneFileScanner.ofFile(in);
            var fields = new EntryFields(256);
            while (problems.size() < ZoneCompiler.MAX_FINDINGS && next(scanner, fields)) {
                try {
                    field = 0;
                    entry(fields);
                } catch (IllegalArgumentException e) {
                    field = Math.min(field, fields.count() - 1);
                    problems.add(remark(fields.line(field), fields.column(field), e.getMessage()));
                }
            }
        } finally {
            open.pop();
        }
    }

    /** What a missing quote or parenthesis takes with it nobody knows: nothing is read behind it. */
    private boolean next(ZoneFileScanner scanner, EntryFields fields) throws IOException {
        try {
            return scanner.next(fields);
        } catch (IllegalArgumentException e) {
            problems.add(remark(scanner.line(), scanner.column(), e.getMessage()));
            return false;
        }
    }

    private Remark remark(int line, int column, @Nullable String message) {
        return new Remark(apex, parts.getLast().text().name(), line, column, String.valueOf(message));
    }

    private void warn(EntryFields fields, String message) {
        if (warnings.size() < ZoneCompiler.MAX_FINDINGS) {
            warnings.add(remark(fields.line(field), fields.column(field), message));
        }
    }

    private void entry(EntryFields fields) throws IOException {
        if (fields.octets(0) > 0 && fields.text()[fields.start(0)] == '$' && !fields.isQuoted(0)) {
            directive(fields);
            return;
        }
        if (!fields.isIndented()) {
            owner(fields);
            field++;
        } else if (!hasName) {
            throw new IllegalArgumentException("the first record has no owner name. Start the line with a name or @.");
        }
        record(fields);
    }

    private void owner(EntryFields fields) {
        owner.shorten(0);
        hasName = true;
        name = ZoneDraft.NONE;
        appendName(fields.text(), fields.start(field), fields.end(field), owner);
        if (apex.holds(owner.array(), 0, owner.length())) {
            name = draft.name(owner.array(), 0, owner.length());
        } else {
            warn(
                    fields,
                    DnsName.ofWire(owner.array(), 0, owner.length())
                            + ": outside the zone, ignored (expected: a name at or below " + apex + ")");
        }
    }

    private void appendName(byte[] text, int from, int to, WireBuffer out) {
        if (to - from == 1 && text[from] == '@') {
            origin.appendTo(out);
        } else {
            DnsName.append(text, from, to, origin, out);
        }
    }

    /**
     * Reads what follows a name: time to live and class in either order, either of them or none, then type and data.
     */
    private void record(EntryFields fields) {
        int ttlSeconds = NONE;
        boolean hasClass = false;
        while (true) {
            if (field == fields.count()) {
                throw new IllegalArgumentException("incomplete record (expected: a type and data)");
            } else if (ttlSeconds == NONE && isNumber(fields)) {
                ttlSeconds = readTtl(fields);
                lastTtlSeconds = ttlSeconds;
            } else if (!hasClass && isClass(fields)) {
                hasClass = true;
                field++;
            } else {
                break;
            }
        }
        int type = type(fields);
        if (type == NONE || isUnsupported(type, fields)) {
            return;
        }
        field++;
        data.shorten(0);
        try {
            reader.read(type, fields, field, data);
        } catch (IllegalArgumentException e) {
            field = reader.field();
            throw e;
        }
        int kept = ttlSeconds == NONE ? ttlSeconds(type, fields) : ttlSeconds;
        if (name != ZoneDraft.NONE) {
            draft.add(name, place(fields.line(0)), kept, type, data.array(), 0, data.length());
        }
    }

    /** Warns about a record of a registered type whose presentation format is not parsed. */
    private boolean isUnsupported(int type, EntryFields fields) {
        if (!DnsRecordType.fieldsOf(type).isEmpty()
                || UncommonRecordType.of(type) == null
                || RdataParser.isGeneric(fields, field + 1)) {
            return false;
        }
        warn(
                fields,
                DnsRecordType.shown(type) + " record is not served: this type is supported only in the generic form"
                        + " (expected: \\# NUMBER-OF-OCTETS HEXADECIMAL-DIGITS)");
        return true;
    }

    private int place(int line) {
        Part part = parts.getLast();
        int place = part.place() + line - part.line();
        nextPlace = place + 1;
        return place;
    }

    private boolean isNumber(EntryFields fields) {
        byte first = fields.octets(field) == 0 ? 0 : fields.text()[fields.start(field)];
        return first >= '0' && first <= '9';
    }

    private boolean isClass(EntryFields fields) {
        if (fields.is(field, "IN") || fields.is(field, "CLASS1")) {
            return true;
        }
        if (fields.is(field, "CH") || fields.is(field, "HS") || fields.is(field, "CS")) {
            throw new IllegalArgumentException("class: " + fields.string(field) + " (expected: IN)");
        }
        return false;
    }

    /** The number of a type; {@link #NONE} if its records are left out. */
    private int type(EntryFields fields) {
        for (DnsRecordType type : DnsRecordType.named()) {
            if (fields.is(field, type.name())) {
                return type.code();
            }
        }
        String word = fields.string(field);
        if (RecordTypeNames.signs(word)) {
            unsigned.merge(word.toUpperCase(Locale.ROOT), 1, Integer::sum);
            return NONE;
        }
        return RecordTypeNames.code(word);
    }

    private int readTtl(EntryFields fields) {
        int seconds = ttlOrZero(TtlParser.read("ttl", fields, field), fields);
        field++;
        return seconds;
    }

    /** A TTL of 2^31 or more counts as 0 (RFC 2181, section 8). */
    private int ttlOrZero(long seconds, EntryFields fields) {
        if (seconds <= Integer.MAX_VALUE) {
            return (int) seconds;
        }
        warn(fields, "ttl: " + seconds + " is served as 0 (expected: 0.." + Integer.MAX_VALUE + ")");
        return 0;
    }

    /** What a record without a time has (RFC 2308, section 4; RFC 1035, section 5.1). */
    private int ttlSeconds(int type, EntryFields fields) {
        if (defaultTtlSeconds == NONE && lastTtlSeconds == NONE && type == DnsRecordType.SOA.code()) {
            defaultTtlSeconds = ttlOrZero(Integer.toUnsignedLong(data.u32At(data.length() - 4)), fields);
        }
        int seconds = defaultTtlSeconds == NONE ? lastTtlSeconds : defaultTtlSeconds;
        if (seconds == NONE) {
            throw new IllegalArgumentException(
                    "the record has no TTL. Give it one, or add a line such as $TTL 1h before the first" + " record.");
        }
        return seconds;
    }

    private void directive(EntryFields fields) throws IOException {
        field++;
        if (fields.is(0, "$ORIGIN")) {
            origin = absolute(fields, "origin");
        } else if (fields.is(0, "$TTL")) {
            need(fields, "a TTL such as 1h");
            defaultTtlSeconds = readTtl(fields);
        } else if (fields.is(0, "$INCLUDE")) {
            include(fields);
        } else if (fields.is(0, "$GENERATE")) {
            generate(fields);
        } else {
            field = 0;
            throw new IllegalArgumentException(
                    fields.string(0) + " (expected: $ORIGIN, $TTL, $INCLUDE, $GENERATE, or a name)");
        }
        if (field < fields.count()) {
            throw new IllegalArgumentException("unexpected " + fields.string(field) + " at the end of the line");
        }
    }

    private void need(EntryFields fields, String what) {
        if (field >= fields.count()) {
            throw new IllegalArgumentException(fields.string(0) + " is incomplete (expected: " + what + ")");
        }
    }

    private DnsName absolute(EntryFields fields, String what) {
        need(fields, what);
        data.shorten(0);
        appendName(fields.text(), fields.start(field), fields.end(field), data);
        field++;
        return DnsName.ofWire(data.array(), 0, data.length());
    }

    /** What the other file sets holds there only, but for the time to live. */
    private void include(EntryFields fields) throws IOException {
        need(fields, "a file");
        data.shorten(0);
        RdataParser.unescape("file", fields.text(), fields.start(field), fields.end(field), data);
        Text text = open.element().included(EntryFields.string(data.array(), 0, data.length()));
        int fileField = field++;
        DnsName originHere = origin;
        int nameHere = name;
        boolean hadName = hasName;
        if (field < fields.count()) {
            origin = absolute(fields, "origin");
        }
        int behind = field;
        field = fileField;
        if (open.contains(text)) {
            throw new IllegalArgumentException(text.name() + " includes itself. Remove the $INCLUDE cycle.");
        } else if (open.size() == MAX_DEPTH) {
            throw new IllegalArgumentException(text.name() + ": $INCLUDE is nested " + (MAX_DEPTH + 1)
                    + " files deep (expected: at most " + MAX_DEPTH + ")");
        }
        Part here = parts.getLast();
        try {
            read(text);
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read zone file " + text.name() + ": " + e.getMessage(), e);
        } finally {
            parts.add(new Part(nextPlace, here.text(), fields.line(0)));
            field = fileField;
            origin = originHere;
            name = nameHere;
            hasName = hadName;
        }
        field = behind;
    }

    private void generate(EntryFields fields) {
        need(fields, "a range such as 1-100");
        var range = GenerateDirective.parse(fields, field++);
        need(fields, "a name, a type and data");
        var template = new EntryFields(256);
        fields.copy(field, fields.count(), template);
        int last = template.count() - 1;
        if (last > 1 && template.isQuoted(last) && !isOneString(template, last)) {
            EntryFields divided = ZoneFileScanner.ofData(template.string(last).replace("\\\"", "\""));
            template.clear();
            fields.copy(field, fields.count() - 1, template);
            divided.copy(0, divided.count(), template);
        }
        int begin = field;
        int nameHere = name;
        var made = new EntryFields(256);
        for (long number = range.from(); number <= range.to(); number += range.step()) {
            made.clear();
            for (int i = 0; i < template.count(); i++) {
                made.begin(fields.line(0), fields.column(begin), template.isQuoted(i));
                GenerateDirective.append(template, i, number, made);
            }
            field = 0;
            owner(made);
            field++;
            record(made);
        }
        field = fields.count();
        name = nameHere;
    }

    /**
     * Whether a quoted field of {@code $GENERATE} is a TXT record's string, rather than all fields of the data in one
     * pair of quotes. BIND would split that string too, and clients would join its words without the spaces.
     */
    private static boolean isOneString(EntryFields template, int field) {
        return template.is(field - 1, DnsRecordType.TXT.name())
                && !template.string(field).startsWith("\\\"");
    }

    /** @param more records of the zone that are of no file */
    Outcome end(List<ResourceRecord> more, List<SteeredHost> hosts, List<ResourceRecord> defaults) {
        if (!unsigned.isEmpty()) {
            warnings.add(new Remark(
                    apex,
                    parts.getFirst().text().name(),
                    1,
                    1,
                    "DNSSEC records ignored: " + unsigned
                            + ". If the parent has a DS record for this zone, run headgate dnssec import"
                            + " and set dnssec."));
        }
        var compiler = new ZoneCompiler(apex, draft, hosts);
        more.forEach(compiler::add);
        defaults.forEach(compiler::addDefault);
        List<RecordData> ofApex = draft.allData(draft.name(apex));
        Zone zone = problems.isEmpty() ? compiler.compile() : null;
        if (zone == null) {
            compiler.problems().forEach(problem -> problems.add(remark(problem)));
            return new Outcome.Refused(List.copyOf(problems));
        }
        compiler.warnings().forEach(warning -> warnings.add(remark(warning)));
        return new Outcome.Read(
                zone,
                ofApex.stream()
                        .flatMap(each -> each instanceof RecordData.Soa soa ? Stream.of(soa) : Stream.empty())
                        .findFirst()
                        .orElseThrow(),
                ofApex.stream()
                        .flatMap(each -> each instanceof RecordData.Ns(var host) ? Stream.of(host) : Stream.empty())
                        .distinct()
                        .toList(),
                List.copyOf(warnings));
    }

    private Remark remark(Finding finding) {
        if (finding.place() == 0) {
            return new Remark(finding.name(), "", 0, 0, finding.message());
        }
        int part = parts.size() - 1;
        while (parts.get(part).place() > finding.place()) {
            part--;
        }
        Part its = parts.get(part);
        int line = its.line() + finding.place() - its.place();
        return new Remark(finding.name(), its.text().name(), line, 1, finding.message());
    }
}
