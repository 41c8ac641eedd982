package io.headgate.proxy.http3;

import io.headgate.http.HeaderId;
import io.headgate.proxy.http2.Http2HeadWriter;
import io.headgate.proxy.message.ByteSink;

/** Encodes the fields of responses in QPACK (RFC 9204, section 4.5), with the static table only. */
final class QpackFields implements Http2HeadWriter.FieldEncoder {
    static final Http2HeadWriter WRITER = new Http2HeadWriter(new QpackFields());

    private static final int INDEXED = 0xc0;
    private static final int NAME_INDEXED = 0x50;
    private static final int NAME_LITERAL = 0x20;

    /** Keeps intermediaries from putting a field with an indexed name into a dynamic table. */
    private static final int NEVER_INDEXED = 0x20;

    private static final int STATUS_200 = 25;
    private static final int NONE = -1;

    private QpackFields() {}

    /** Writes the prefix of a field section that refers to no dynamic entry. */
    static ByteSink begin(ByteSink out) {
        out.put('\0');
        out.put('\0');
        return out;
    }

    @Override
    public void status(ByteSink out, int status) {
        if (status == 200) {
            integer(out, INDEXED, 6, STATUS_200);
        } else {
            integer(out, NAME_INDEXED, 4, STATUS_200);
            integer(out, 0, 7, /* digits */ 3);
            out.putDecimal(status);
        }
    }

    @Override
    public void field(ByteSink out, int id, byte[] name, int nameFrom, int nameTo, byte[] value, int from, int to) {
        int index = indexOfName(id);
        if (index != NONE) {
            integer(out, NAME_INDEXED | (id == HeaderId.SET_COOKIE ? NEVER_INDEXED : 0), 4, index);
        } else {
            integer(out, NAME_LITERAL, 3, nameTo - nameFrom);
            for (int i = nameFrom; i < nameTo; i++) {
                out.put((char) (name[i] >= 'A' && name[i] <= 'Z' ? name[i] | 0x20 : name[i]));
            }
        }
        integer(out, 0, 7, to - from);
        out.put(value, from, to);
    }

    /** Returns the index of a name in the table of RFC 9204, appendix A. */
    private static int indexOfName(int id) {
        return switch (id) {
            case HeaderId.AGE -> 2;
            case HeaderId.CONTENT_LENGTH -> 4;
            case HeaderId.DATE -> 6;
            case HeaderId.ETAG -> 7;
            case HeaderId.LAST_MODIFIED -> 10;
            case HeaderId.LOCATION -> 12;
            case HeaderId.SET_COOKIE -> 14;
            case HeaderId.CACHE_CONTROL -> 36;
            case HeaderId.CONTENT_ENCODING -> 42;
            case HeaderId.CONTENT_TYPE -> 44;
            case HeaderId.STRICT_TRANSPORT_SECURITY -> 56;
            case HeaderId.VARY -> 59;
            case HeaderId.SERVER -> 92;
            default -> NONE;
        };
    }

    private static void integer(ByteSink out, int flags, int prefixBits, int value) {
        int mask = (1 << prefixBits) - 1;
        out.put((char) (flags | Math.min(value, mask)));
        if (value >= mask) {
            int rest = value - mask;
            for (; rest >= 0x80; rest >>>= 7) {
                out.put((char) ((rest & 0x7f) | 0x80));
            }
            out.put((char) rest);
        }
    }
}
