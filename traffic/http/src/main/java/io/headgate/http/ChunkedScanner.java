package io.headgate.http;

import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the payload and the end of a chunked message in place (RFC 9112, section 7.1). Sans-I/O, resumable at any byte;
 * reusable and confined to one event loop. It copies only trailers and allocates nothing else.
 *
 * <p>Every octet that frames a chunk is checked, and told apart where readers may disagree: sizes have 1 to 16
 * hexadecimal digits, line ends are CRLF, extensions are well formed. A caller may forward what it is given as it is,
 * and no other reader will find another end, if it leaves out each {@link Step#EXTENSION} and writes the trailer
 * section anew after {@link Step#TRAILERS}.
 */
public final class ChunkedScanner {
    /** Every JavaScript number and every {@code long} sum of a few can hold it. */
    private static final long MAX_CHUNK_BYTES = (1L << 53) - 1;

    private static final int MAX_SIZE_DIGITS = 16;
    /** Extensions carry no content: whoever sends more of them than this is after our processor time. */
    private static final int MAX_EXTENSION_BYTES = 256;

    private static final int MAX_EXTENSION_BYTES_IN_ALL = 16 << 10;
    /** Some servers write every size in a field of fixed width. That is no extension, as leading zeros are none. */
    private static final int MAX_PADDING_BYTES = 16;

    /** What a call to {@link #step} found. */
    public enum Step {
        /** Payload, at least one octet, lies in {@code dataStart()..dataEnd()}; go on from {@code next()}. */
        DATA,
        /**
         * An extension, or blanks, lie in {@code dataStart()..dataEnd()}; go on from {@code next()}. They are for the
         * next recipient only (RFC 9112, section 7.1.1): a forwarder leaves them out.
         */
        EXTENSION,
        /**
         * The line of the last chunk ended at {@code next()}, and trailer fields follow: a forwarder writes
         * {@link #trailers()} once they have {@link #END}ed, and an empty line. Not told when there are none.
         */
        TRAILERS,
        /** Everything was consumed, and there is more to come. */
        MORE,
        /** The message, trailers and final CRLF included, ended at {@code next()}. */
        END,
        /** The framing is broken; {@code error()} says how. */
        INVALID
    }

    /**
     * What the next octet must be.
     *
     * <pre>
     *   SIZE ──CR──► SIZE_LF ──► DATA ──► DATA_CR ──► DATA_LF ──► SIZE
     *    │ blank or ';' ▲  └─ size 0 ──► LAST ──► TRAILERS ──► ENDED
     *    ▼              │ CR              └───── CRLF ─────────►
     *   AFTER_SIZE ─────┤
     *    │ ';'          │
     *    ▼              │
     *   BEFORE_NAME ─► NAME ─► AFTER_NAME ─'='─► BEFORE_VALUE ─► TOKEN | QUOTED ◄─► QUOTED_PAIR, then AFTER_VALUE
     * </pre>
     *
     * <p>From AFTER_SIZE to AFTER_VALUE it is an extension: a CR ends it, a semicolon begins the next one, blanks
     * separate.
     */
    private enum Place {
        SIZE,
        AFTER_SIZE,
        BEFORE_NAME,
        NAME,
        AFTER_NAME,
        BEFORE_VALUE,
        TOKEN,
        QUOTED,
        QUOTED_PAIR,
        AFTER_VALUE,
        SIZE_CR,
        SIZE_LF,
        DATA,
        DATA_CR,
        DATA_LF,
        LAST,
        TRAILERS,
        ENDED,
        FAILED
    }

    private final Trailers trailers;
    private Place place = Place.SIZE;
    private long remaining;
    private int sizeDigits;
    private int paddingBytes;
    private int extensionBytes;
    private int extensionBytesInAll;
    private int next;
    private int dataStart;
    private int dataEnd;
    private boolean trailersApart;
    private @Nullable HeadError error;

    /** For responses. */
    public ChunkedScanner() {
        this(new Trailers());
    }

    /** @param trailers where the trailer fields go, and how many there may be */
    public ChunkedScanner(Trailers trailers) {
        this.trailers = trailers;
        reset();
    }

    /** Expects the first chunk of the next message. */
    public void reset() {
        trailers.clear();
        extensionBytesInAll = 0;
        next = 0;
        dataStart = 0;
        dataEnd = 0;
        trailersApart = false;
        error = null;
        expectSize();
    }

    private void expectSize() {
        place = Place.SIZE;
        remaining = 0;
        sizeDigits = 0;
        paddingBytes = 0;
        extensionBytes = 0;
    }

    /**
     * Looks at {@code buffer[from..to)}, the octets after those of the call before, by absolute gets: position and
     * limit stay. After {@link Step#INVALID} every call says so again.
     *
     * @throws IllegalStateException if the last step was {@link Step#END} and there was no {@link #reset}
     * @throws IndexOutOfBoundsException if the range is not within the buffer's limit
     */
    public Step step(ByteBuffer buffer, int from, int to) {
        Objects.checkFromToIndex(from, to, buffer.limit());
        int at = from;
        while (true) {
            switch (place) {
                case DATA -> {
                    return at < to ? data(at, to) : more(to);
                }
                case LAST -> {
                    return at < to ? last(buffer, at, to) : more(to);
                }
                case TRAILERS -> {
                    return trailers(buffer, at, to);
                }
                case AFTER_SIZE,
                        BEFORE_NAME,
                        NAME,
                        AFTER_NAME,
                        BEFORE_VALUE,
                        TOKEN,
                        QUOTED,
                        QUOTED_PAIR,
                        AFTER_VALUE -> {
                    int end = endOfExtension(buffer, at, to);
                    if (end != at) {
                        return end < 0 ? Step.INVALID : extension(at, end);
                    }
                    if (at == to) {
                        return more(to);
                    }
                }
                case SIZE, SIZE_CR, SIZE_LF, DATA_CR, DATA_LF -> {
                    if (at == to) {
                        return more(to);
                    }
                    HeadError refusal = frame(buffer.get(at));
                    if (refusal != null) {
                        return fail(refusal, at);
                    }
                    // What ends a size by its mere presence is looked at again.
                    if (place != Place.AFTER_SIZE) {
                        at++;
                    }
                }
                case FAILED -> {
                    return Step.INVALID;
                }
                case ENDED -> throw new IllegalStateException("step: the message has ended (expected: reset() first)");
            }
        }
    }

    private Step data(int at, int to) {
        dataStart = at;
        dataEnd = (int) Math.min(to, at + remaining);
        remaining -= dataEnd - at;
        if (remaining == 0) {
            place = Place.DATA_CR;
        }
        next = dataEnd;
        return Step.DATA;
    }

    private Step extension(int at, int end) {
        dataStart = at;
        dataEnd = end;
        next = end;
        return Step.EXTENSION;
    }

    /** Most messages have no trailers: their last line ends here at once, with the line before it. */
    private Step last(ByteBuffer buffer, int at, int to) {
        if (to - at >= 2 && buffer.get(at) == '\r' && buffer.get(at + 1) == '\n') {
            place = Place.ENDED;
            next = at + 2;
            return Step.END;
        }
        place = Place.TRAILERS;
        trailersApart = true;
        next = at;
        return Step.TRAILERS;
    }

    private Step trailers(ByteBuffer buffer, int at, int to) {
        int past = trailers.accept(buffer, at, to);
        if (past == HeaderBlock.INVALID) {
            return fail(trailers.error(), at);
        }
        if (past == HeaderBlock.INCOMPLETE) {
            return more(to);
        }
        place = Place.ENDED;
        next = past;
        return Step.END;
    }

    private Step more(int to) {
        next = to;
        return Step.MORE;
    }

    private Step fail(HeadError refusal, int at) {
        error = refusal;
        place = Place.FAILED;
        next = at;
        return Step.INVALID;
    }

    /** Takes one octet outside of data, extensions and trailers. */
    private @Nullable HeadError frame(byte octet) {
        return switch (place) {
            case SIZE -> size(octet);
            case SIZE_CR -> octet == '\r' ? goTo(Place.SIZE_LF) : HeadError.BARE_LF;
            case SIZE_LF -> {
                if (octet != '\n') {
                    yield HeadError.BARE_CR;
                }
                yield goTo(remaining == 0 ? Place.LAST : Place.DATA);
            }
            case DATA_CR -> octet == '\r' ? goTo(Place.DATA_LF) : HeadError.BAD_CHUNK_END;
            case DATA_LF -> {
                if (octet != '\n') {
                    yield HeadError.BAD_CHUNK_END;
                }
                expectSize();
                yield null;
            }
            default -> throw new IllegalStateException("place: " + place);
        };
    }

    private @Nullable HeadError goTo(Place then) {
        place = then;
        return null;
    }

    private @Nullable HeadError size(byte octet) {
        int digit = HttpChars.hexValue(octet);
        if (digit >= 0) {
            remaining = (remaining << 4) | digit;
            boolean tooLarge = ++sizeDigits > MAX_SIZE_DIGITS || remaining > MAX_CHUNK_BYTES || remaining < 0;
            return tooLarge ? HeadError.BAD_CHUNK_SIZE : null;
        }
        if (sizeDigits == 0) {
            return HeadError.BAD_CHUNK_SIZE;
        }
        return switch (octet) {
            case '\r' -> goTo(Place.SIZE_LF);
            case ';', ' ', '\t' -> goTo(Place.AFTER_SIZE);
            case '\n' -> HeadError.BARE_LF;
            default -> HeadError.BAD_CHUNK_SIZE;
        };
    }

    /** Where the extension that goes on at {@code from} ends: at its CR or at {@code to}. -1 if it is refused. */
    private int endOfExtension(ByteBuffer buffer, int from, int to) {
        for (int at = from; at < to; at++) {
            byte octet = buffer.get(at);
            if (octet == '\r' && mayEnd()) {
                place = Place.SIZE_CR;
                return at;
            }
            HeadError refusal = place == Place.AFTER_SIZE && HttpChars.isWhitespace(octet) ? pad() : extension(octet);
            if (refusal != null) {
                fail(refusal, at);
                return -1;
            }
        }
        return to;
    }

    private boolean mayEnd() {
        return switch (place) {
            case AFTER_SIZE, NAME, AFTER_NAME, TOKEN, AFTER_VALUE -> true;
            default -> false;
        };
    }

    private @Nullable HeadError pad() {
        return ++paddingBytes > MAX_PADDING_BYTES ? HeadError.BAD_CHUNK_SIZE : null;
    }

    private @Nullable HeadError extension(byte octet) {
        if (++extensionBytes > MAX_EXTENSION_BYTES || ++extensionBytesInAll > MAX_EXTENSION_BYTES_IN_ALL) {
            return HeadError.CHUNK_EXTENSION_TOO_LARGE;
        }
        boolean blank = HttpChars.isWhitespace(octet);
        return switch (place) {
            case BEFORE_NAME -> {
                if (blank) {
                    yield null;
                }
                yield HttpChars.isToken(octet) ? goTo(Place.NAME) : HeadError.BAD_CHUNK_EXTENSION;
            }
            case NAME -> {
                if (HttpChars.isToken(octet)) {
                    yield null;
                }
                yield blank ? goTo(Place.AFTER_NAME) : afterName(octet);
            }
            case AFTER_NAME -> blank ? null : afterName(octet);
            case BEFORE_VALUE -> {
                if (blank) {
                    yield null;
                }
                if (octet == '"') {
                    yield goTo(Place.QUOTED);
                }
                yield HttpChars.isToken(octet) ? goTo(Place.TOKEN) : HeadError.BAD_CHUNK_EXTENSION;
            }
            case TOKEN -> {
                if (HttpChars.isToken(octet)) {
                    yield null;
                }
                yield blank ? goTo(Place.AFTER_VALUE) : nextExtension(octet);
            }
            case QUOTED ->
                switch (octet) {
                    case '"' -> goTo(Place.AFTER_VALUE);
                    case '\\' -> goTo(Place.QUOTED_PAIR);
                    default -> isQuotable(octet) ? null : HeadError.BAD_CHUNK_EXTENSION;
                };
            case QUOTED_PAIR -> isQuotable(octet) ? goTo(Place.QUOTED) : HeadError.BAD_CHUNK_EXTENSION;
            case AFTER_SIZE -> nextExtension(octet);
            case AFTER_VALUE -> blank ? null : nextExtension(octet);
            default -> throw new IllegalStateException("place: " + place);
        };
    }

    private @Nullable HeadError afterName(byte octet) {
        return octet == '=' ? goTo(Place.BEFORE_VALUE) : nextExtension(octet);
    }

    private @Nullable HeadError nextExtension(byte octet) {
        return switch (octet) {
            case ';' -> goTo(Place.BEFORE_NAME);
            case '\n' -> HeadError.BARE_LF;
            default -> HeadError.BAD_CHUNK_EXTENSION;
        };
    }

    /** HTAB, SP, visible octets and obs-text (RFC 9110, section 5.6.4). */
    private static boolean isQuotable(byte octet) {
        return octet == '\t' || octet < 0 || (octet >= ' ' && octet != 0x7F);
    }

    /**
     * Where to go on: the index past what the last step consumed; after {@link Step#INVALID} about where the fault is.
     */
    public int next() {
        return next;
    }

    /** Where the payload of the last {@link Step#DATA}, or the last {@link Step#EXTENSION}, starts. */
    public int dataStart() {
        return dataStart;
    }

    /** Where that ends; always {@code next()}. */
    public int dataEnd() {
        return dataEnd;
    }

    /**
     * Why the last step was {@link Step#INVALID}.
     *
     * @throws IllegalStateException if it was not
     */
    public HeadError error() {
        if (error == null) {
            throw new IllegalStateException("error: none (expected: only asked for after a refusal)");
        }
        return error;
    }

    /**
     * Whether this message had a {@link Step#TRAILERS}: its trailer section has to be written anew by who forwards the
     * rest.
     */
    public boolean trailersApart() {
        return trailersApart;
    }

    /** The trailer fields; complete after {@link Step#END}, valid until the next reset. */
    public Trailers trailers() {
        return trailers;
    }

    /** Returns whether the next octet is the first of a chunk's size. */
    public boolean isBeforeSize() {
        return place == Place.SIZE && sizeDigits == 0;
    }
}
