package io.headgate.pki;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;

/** Encodes the ASN.1 values of certificates in DER (X.690): tag, length, value. */
final class DerEncoder {
    private static final int SEQUENCE = 0x30;
    private static final DateTimeFormatter SHORT = DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'");
    private static final DateTimeFormatter LONG = DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'");
    /** RFC 5280, section 4.1.2.5: from then on years have four digits. */
    private static final int FIRST_LONG_YEAR = 2050;

    private DerEncoder() {}

    static byte[] of(int tag, byte[]... parts) {
        var content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        var value = new ByteArrayOutputStream();
        value.write(tag);
        int length = content.size();
        if (length < 0x80) {
            value.write(length);
        } else {
            byte[] digits = unsigned(length);
            value.write(0x80 | digits.length);
            value.writeBytes(digits);
        }
        value.writeBytes(content.toByteArray());
        return value.toByteArray();
    }

    private static byte[] unsigned(int number) {
        byte[] digits = BigInteger.valueOf(number).toByteArray();
        return digits[0] == 0 ? Arrays.copyOfRange(digits, 1, digits.length) : digits;
    }

    static byte[] sequence(byte[]... parts) {
        return of(SEQUENCE, parts);
    }

    static byte[] integer(BigInteger number) {
        return of(0x02, number.toByteArray());
    }

    static byte[] yes() {
        return of(0x01, new byte[] {(byte) 0xff});
    }

    static byte[] octets(byte[] content) {
        return of(0x04, content);
    }

    /** @param unused bits at the end that say nothing */
    static byte[] bits(int unused, byte[] content) {
        return of(0x03, new byte[] {(byte) unused}, content);
    }

    static byte[] text(String text) {
        return of(0x0c, text.getBytes(UTF_8));
    }

    /** @param dotted such as {@code 2.5.29.17} */
    static byte[] identifier(String dotted) {
        String[] arcs = dotted.split("\\.", -1);
        var content = new ByteArrayOutputStream();
        content.write(Integer.parseInt(arcs[0]) * 40 + Integer.parseInt(arcs[1]));
        for (int i = 2; i < arcs.length; i++) {
            int arc = Integer.parseInt(arcs[i]);
            for (int shift = 28; shift > 0; shift -= 7) {
                if (arc >> shift != 0) {
                    content.write(0x80 | (arc >> shift & 0x7f));
                }
            }
            content.write(arc & 0x7f);
        }
        return of(0x06, content.toByteArray());
    }

    static byte[] time(Instant instant) {
        ZonedDateTime time = instant.atZone(ZoneOffset.UTC);
        return time.getYear() < FIRST_LONG_YEAR
                ? of(0x17, SHORT.format(time).getBytes(US_ASCII))
                : of(0x18, LONG.format(time).getBytes(US_ASCII));
    }
}
