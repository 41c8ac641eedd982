package io.headgate.gossip;

import io.headgate.gossip.Message.Finding;
import io.headgate.gossip.Message.Kind;
import io.headgate.gossip.Message.MemberState;
import io.headgate.gossip.Message.News;
import io.headgate.gossip.Message.Status;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * Encodes and decodes gossip messages. Stateless.
 *
 * <pre>
 * message  version(1) kind(1) text:from sequence(8) text:about members known news
 * members  count(1), each: text:name incarnation(8) status(1)
 * known    count(1), each: text:name generation(8) version(8)
 * news     count(1), each: text:reporter generation(8) after(8) count(1), each: version(8) text:subject up(1)
 * text     length(2), modified UTF-8
 * </pre>
 *
 * <p>Nodes of different releases talk to one another. What a newer one adds stands at the end, where it is passed over;
 * a message of a kind that is not known here is heard as {@link Kind#NEWS}, and what it says of a node in a status that
 * is not known counts as not said. The first release does not pass over anything, so only messages that it can do
 * without may use any of this.
 */
public final class GossipCodec {
    /** The largest message to send: the minimum MTU of IPv6, less the overhead of IPv6, UDP and encryption. */
    static final int MAX_BYTES = 1_280 - 40 - 8 - 28;

    /** The longest subject that fits into a push or its response between nodes with the longest names. */
    static final int MAX_SUBJECT_BYTES = 720;

    private static final int VERSION = 1;

    /** By their numbers. */
    private static final List<Kind> KINDS = List.of(Kind.PING, Kind.ACK, Kind.RELAY, Kind.NEWS);

    private static final List<Status> STATUSES = List.of(Status.ALIVE, Status.SUSPECT, Status.DEAD, Status.ACCUSED);

    private GossipCodec() {}

    static int bytes(MemberState state) {
        return text(state.name()) + 9;
    }

    static int bytes(Finding finding) {
        return text(finding.subject()) + 9;
    }

    static int bytes(News news) {
        return bytesOfEmptyNews(news.reporter()) + sum(news.findings(), GossipCodec::bytes);
    }

    static int bytes(Message message) {
        return 13
                + text(message.from())
                + text(message.about())
                + sum(message.members(), GossipCodec::bytes)
                + sum(message.known().keySet(), GossipCodec::bytesOfKnown)
                + sum(message.news(), GossipCodec::bytes);
    }

    static int bytesOfKnown(String name) {
        return text(name) + 16;
    }

    static int bytesOfEmptyNews(String reporter) {
        return text(reporter) + 17;
    }

    /** Returns the number of bytes that can be added to a message. */
    static int room(Message message) {
        return MAX_BYTES - bytes(message);
    }

    static boolean canCarry(String subject) {
        return text(subject) - Short.BYTES <= MAX_SUBJECT_BYTES;
    }

    /** Returns a view of the longest prefix of a list that fits into {@code room} bytes. */
    static <T> List<T> fitting(List<T> items, ToIntFunction<T> bytes, int room) {
        int used = 0;
        for (int i = 0; i < items.size(); i++) {
            used += bytes.applyAsInt(items.get(i));
            if (used > room) {
                return items.subList(0, i);
            }
        }
        return items;
    }

    private static <T> int sum(Iterable<T> items, ToIntFunction<T> bytes) {
        int sum = 0;
        for (T item : items) {
            sum += bytes.applyAsInt(item);
        }
        return sum;
    }

    private static int text(String text) {
        int bytes = Short.BYTES + text.length();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == 0 || c >= 0x80) {
                bytes += c < 0x800 ? 1 : 2;
            }
        }
        return bytes;
    }

    /** Writes a message. */
    public static byte[] encode(Message message) {
        var bytes = new ByteArrayOutputStream(1_024);
        try (var out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeByte(KINDS.indexOf(message.kind()));
            out.writeUTF(message.from());
            out.writeLong(message.sequence());
            out.writeUTF(message.about());
            out.writeByte(message.members().size());
            for (MemberState state : message.members()) {
                out.writeUTF(state.name());
                out.writeLong(state.incarnation());
                out.writeByte(STATUSES.indexOf(state.status()));
            }
            out.writeByte(message.known().size());
            for (var known : new TreeMap<>(message.known()).entrySet()) {
                out.writeUTF(known.getKey());
                out.writeLong(known.getValue().generation());
                out.writeLong(known.getValue().version());
            }
            out.writeByte(message.news().size());
            for (News news : message.news()) {
                out.writeUTF(news.reporter());
                out.writeLong(news.generation());
                out.writeLong(news.after());
                List<Finding> findings = news.findings();
                out.writeByte(findings.size());
                for (Finding finding : findings) {
                    out.writeLong(finding.version());
                    out.writeUTF(finding.subject());
                    out.writeBoolean(finding.isUp());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /**
     * Reads a message.
     *
     * @throws IOException if these bytes are none, or of another version
     */
    public static Message decode(byte[] bytes) throws IOException {
        try (var in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            int version = in.readUnsignedByte();
            if (version != VERSION) {
                throw new IOException("version " + version + " (expected: " + VERSION + ")");
            }
            int kind = in.readUnsignedByte();
            String from = in.readUTF();
            long sequence = in.readLong();
            String about = in.readUTF();
            List<MemberState> members = new ArrayList<>();
            for (int i = in.readUnsignedByte(); i > 0; i--) {
                String name = in.readUTF();
                long incarnation = in.readLong();
                int status = in.readUnsignedByte();
                if (status < STATUSES.size()) {
                    members.add(new MemberState(name, incarnation, STATUSES.get(status)));
                }
            }
            Map<String, ObservationVersion> known = new HashMap<>();
            for (int i = in.readUnsignedByte(); i > 0; i--) {
                known.put(in.readUTF(), new ObservationVersion(in.readLong(), in.readLong()));
            }
            List<News> news = new ArrayList<>();
            for (int i = in.readUnsignedByte(); i > 0; i--) {
                news.add(news(in));
            }
            return new Message(
                    kind < KINDS.size() ? KINDS.get(kind) : Kind.NEWS, from, sequence, about, members, known, news);
        }
    }

    private static News news(DataInputStream in) throws IOException {
        String reporter = in.readUTF();
        long generation = in.readLong();
        long after = in.readLong();
        List<Finding> findings = new ArrayList<>();
        for (int i = in.readUnsignedByte(); i > 0; i--) {
            findings.add(new Finding(in.readLong(), in.readUTF(), in.readBoolean()));
        }
        return new News(reporter, generation, after, findings);
    }
}
