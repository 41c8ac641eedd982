package io.headgate.writer;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Spreads writer records by pushing them to random peers. Sans-I/O; confined to its owner.
 *
 * <p>A push needs no response, so it crosses a link that works in one direction, and reaches a peer that counts as
 * dead as soon as that returns. Merging is idempotent, so a replay is harmless.
 *
 * <pre>
 * datagram  'W', then for each record: text:data-store generation(8) epoch(8) text:site
 * text      length(2), modified UTF-8; an empty site is none
 * </pre>
 *
 * <p>The first byte of a health message is its version, so earlier releases ignore these datagrams.
 */
public final class WriterGossip {
    private static final byte MARKER = 'W';
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int FAN_OUT = 3;

    /** With one more record and the encryption, a datagram still fits into an MTU of 1,280 bytes. */
    private static final int FULL_BYTES = 600;

    private Map<String, WriterRecord> sent = Map.of();
    private long sentNanos;

    /** Returns the peers to send the records to now: a few after each change and period, otherwise none. */
    public List<String> targets(
            Map<String, WriterRecord> records, Collection<String> peers, long nowNanos, RandomGenerator random) {
        if (records.isEmpty() || peers.isEmpty() || (records.equals(sent) && nowNanos - sentNanos < PERIOD_NANOS)) {
            return List.of();
        }
        sent = records;
        sentNanos = nowNanos;
        List<String> shuffled = new ArrayList<>(peers);
        Collections.shuffle(shuffled, random);
        return shuffled.subList(0, Math.min(FAN_OUT, shuffled.size()));
    }

    /** Returns as many datagrams as the records need. */
    public static List<byte[]> encode(Map<String, WriterRecord> records) {
        List<byte[]> datagrams = new ArrayList<>();
        var remaining = records.entrySet().iterator();
        while (remaining.hasNext()) {
            var bytes = new ByteArrayOutputStream();
            try (var out = new DataOutputStream(bytes)) {
                out.writeByte(MARKER);
                while (remaining.hasNext() && out.size() < FULL_BYTES) {
                    Map.Entry<String, WriterRecord> entry = remaining.next();
                    out.writeUTF(entry.getKey());
                    out.writeLong(entry.getValue().generation());
                    out.writeLong(entry.getValue().epoch());
                    out.writeUTF(Objects.requireNonNullElse(entry.getValue().site(), ""));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            datagrams.add(bytes.toByteArray());
        }
        return datagrams;
    }

    /** Returns whether a decrypted datagram belongs to this protocol. */
    public static boolean accepts(byte[] datagram) {
        return datagram.length > 0 && datagram[0] == MARKER;
    }

    /**
     * Parses a datagram that this protocol {@link #accepts}.
     *
     * @throws IOException if it is truncated
     */
    public static SortedMap<String, WriterRecord> decode(byte[] datagram) throws IOException {
        SortedMap<String, WriterRecord> records = new TreeMap<>();
        try (var in = new DataInputStream(new ByteArrayInputStream(datagram, 1, datagram.length - 1))) {
            while (in.available() > 0) {
                String name = in.readUTF();
                long generation = in.readLong();
                long epoch = in.readLong();
                String site = in.readUTF();
                records.put(name, new WriterRecord(generation, epoch, site.isEmpty() ? null : site));
            }
        }
        return records;
    }
}
