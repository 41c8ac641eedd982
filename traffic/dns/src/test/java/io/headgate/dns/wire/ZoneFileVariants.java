package io.headgate.dns.wire;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;

import io.headgate.property.TestCase;
import java.util.List;

/** Writes records in the many equivalent notations that hand-written zone files use. Confined to one test case. */
public final class ZoneFileVariants {
    private static final List<String> ORIGINS =
            List.of(TestZones.APEX, "a." + TestZones.APEX, "C.a." + TestZones.APEX, "test.", ".");

    private final TestCase tc;
    private final StringBuilder text = new StringBuilder();
    private String origin = TestZones.APEX;
    private String lastOwner = "";

    /** Of $TTL, empty before the first one. */
    private String ttl = "";

    private ZoneFileVariants(TestCase tc) {
        this.tc = tc;
    }

    /**
     * Generates one of the ways to write these records as a zone file.
     *
     * @param records "owner ttl type data", names with their last dots
     */
    public static String draw(TestCase tc, List<String> records) {
        var zone = new ZoneFileVariants(tc);
        records.forEach(zone::record);
        return zone.text.toString();
    }

    private boolean sometimes() {
        return tc.draw(booleans(0.2));
    }

    private String blank() {
        return sometimes() ? tc.draw(sampledFrom("\t", "  ", " \t ")) : " ";
    }

    private void endLine() {
        text.append(sometimes() ? "  ; a comment ) with \" in it" : "").append('\n');
    }

    private void record(String line) {
        String[] fields = line.split(" ", 4);
        if (sometimes()) {
            origin = tc.draw(sampledFrom(ORIGINS), "$ORIGIN");
            text.append("$ORIGIN ").append(origin);
            endLine();
        }
        if (sometimes()) {
            ttl = fields[1];
            text.append("$TTL").append(blank()).append(time(ttl));
            endLine();
        }
        // Knot takes a blank at the beginning for an owner that is meant, whatever follows; there has to be one.
        if (!lastOwner.isEmpty() && sometimes()) {
            text.append(sometimes() ? "  " : "");
            endLine();
        }
        text.append(fields[0].equals(lastOwner) && sometimes() ? "" : escaped(name(fields[0])));
        lastOwner = fields[0];
        text.append(blank()).append(timeAndClass(fields[1])).append(fields[2]);
        data(fields[3].split(" "));
        endLine();
    }

    private String timeAndClass(String seconds) {
        String time = seconds.equals(ttl) && tc.draw(booleans()) ? "" : time(seconds) + blank();
        String ofClass = tc.draw(booleans()) ? "IN" + blank() : "";
        return tc.draw(booleans()) ? time + ofClass : ofClass + time;
    }

    private String time(String seconds) {
        int all = Integer.parseInt(seconds);
        return sometimes() ? all / 60 + "m" + all % 60 + "s" : seconds;
    }

    /** Somewhere a parenthesis may open, and then lines may end between fields. */
    private void data(String[] fields) {
        int opens = sometimes() ? tc.draw(integers(0, fields.length - 1), "( before") : fields.length;
        for (int i = 0; i < fields.length; i++) {
            text.append(blank()).append(i == opens ? "(" : "");
            if (i >= opens && sometimes()) {
                endLine();
            }
            text.append(fields[i].endsWith(".") ? name(fields[i]) : fields[i]);
        }
        text.append(opens < fields.length ? blank() + ")" : "");
    }

    private String name(String whole) {
        if (!sometimes() && whole.equals(origin)) {
            return "@";
        }
        String end = origin.equals(".") ? "." : "." + origin;
        boolean isBelow = whole.length() > end.length() && whole.endsWith(end);
        return isBelow && !sometimes() ? whole.substring(0, whole.length() - end.length()) : whole;
    }

    /** The first character of a name by its number. */
    private String escaped(String name) {
        return Character.isLetter(name.charAt(0)) && sometimes()
                ? String.format("\\%03d", (int) name.charAt(0)) + name.substring(1)
                : name;
    }
}
