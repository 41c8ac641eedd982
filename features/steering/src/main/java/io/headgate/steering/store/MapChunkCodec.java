package io.headgate.steering.store;

import io.headgate.base.ErrorText;
import io.headgate.base.Sha256;
import io.headgate.dns.measured.MapEntry;
import io.headgate.dns.measured.MeasuredMap;
import io.headgate.dns.steering.NetworkKey;
import io.headgate.dns.steering.SitePlacement;
import io.headgate.dns.wire.IpPrefix;
import io.headgate.store.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Encodes the difference between two measured maps as chunks, and applies chunks. Stateless.
 *
 * <pre>
 * chunk:  format (1 byte), then changes until the end
 * change: kind (1), key, and for a put an entry
 * key:    a NetworkKey (8), or a region as sites
 * entry:  sites, for each its percent (1; 0 for none) and round trip (2), demand (float), reason as a word
 * sites:  count (2), a word each
 * word:   its index among the chunk's words (2); the next unused index is followed by the text in modified UTF-8
 * </pre>
 */
final class MapChunkCodec {
    /** A chunk ends after this size, well below the 1.5 MiB of a request to the store or to etcd. */
    static final int CHUNK_BYTES = 512 << 10;

    private static final int MAX_WORDS = 1 << 15;
    private static final int ID_BYTES = 16;

    private static final int PUT_NETWORK = 1;
    private static final int REMOVE_NETWORK = 2;
    private static final int PUT_REGION = 3;
    private static final int REMOVE_REGION = 4;

    private MapChunkCodec() {}

    /** Returns a chunk's name, which is also its checksum: the first half of its SHA-256. */
    static String idOf(Bytes chunk) {
        return HexFormat.of().formatHex(Sha256.of(chunk.toArray()), 0, ID_BYTES);
    }

    /** Returns the chunks that turn one map into another; none if they are equal. */
    static List<Bytes> difference(MeasuredMap from, MeasuredMap to, int chunkBytes) {
        var writer = new ChunkWriter(chunkBytes);
        try {
            writer.changes(from.networks(), to.networks(), PUT_NETWORK, REMOVE_NETWORK, writer::network);
            writer.changes(from.regions(), to.regions(), PUT_REGION, REMOVE_REGION, writer::sites);
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot encode the map: " + ErrorText.of(e), e);
        }
        writer.endChunk();
        return writer.chunks;
    }

    @FunctionalInterface
    private interface KeyWriter<K> {
        void write(K key) throws IOException;
    }

    private static final class ChunkWriter {
        private final int chunkBytes;
        private final List<Bytes> chunks = new ArrayList<>();
        private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        private final DataOutputStream out = new DataOutputStream(buffer);
        private final Map<String, Integer> words = new HashMap<>();

        ChunkWriter(int chunkBytes) {
            this.chunkBytes = chunkBytes;
        }

        <K> void changes(Map<K, MapEntry> from, Map<K, MapEntry> to, int put, int remove, KeyWriter<K> keys)
                throws IOException {
            for (K key : from.keySet()) {
                if (!to.containsKey(key)) {
                    begin(remove);
                    keys.write(key);
                }
            }
            for (Map.Entry<K, MapEntry> each : to.entrySet()) {
                if (!Objects.equals(each.getValue(), from.get(each.getKey()))) {
                    begin(put);
                    keys.write(each.getKey());
                    entry(each.getValue());
                }
            }
        }

        private void begin(int kind) throws IOException {
            if (buffer.size() >= chunkBytes || words.size() >= MAX_WORDS) {
                endChunk();
            }
            if (buffer.size() == 0) {
                out.writeByte(MapHead.FORMAT);
            }
            out.writeByte(kind);
        }

        void endChunk() {
            if (buffer.size() > 0) {
                chunks.add(Bytes.wrap(buffer.toByteArray()));
                buffer.reset();
                words.clear();
            }
        }

        void network(IpPrefix network) throws IOException {
            out.writeLong(NetworkKey.of(network));
        }

        void sites(List<String> sites) throws IOException {
            out.writeShort(sites.size());
            for (String site : sites) {
                word(site);
            }
        }

        private void entry(MapEntry entry) throws IOException {
            List<String> order = entry.placement().order();
            sites(order);
            for (int i = 0; i < order.size(); i++) {
                out.writeByte(entry.placement().percents().getOrDefault(order.get(i), 0));
                out.writeShort(entry.millis().get(i));
            }
            out.writeFloat(entry.demand());
            word(entry.reason().name());
        }

        private void word(String word) throws IOException {
            Integer known = words.putIfAbsent(word, words.size());
            out.writeShort(known == null ? words.size() - 1 : known);
            if (known == null) {
                out.writeUTF(word);
            }
        }
    }

    /** Applies chunks to a map. Entries that no chunk changes stay the same instances. Not thread-safe. */
    static final class ChunkReader {
        private final Map<IpPrefix, MapEntry> networks;
        private final Map<List<String>, MapEntry> regions;

        /** Many entries have the same placement, and share one instance. */
        private final Map<SitePlacement, SitePlacement> placements = new HashMap<>();

        private final List<String> words = new ArrayList<>();

        ChunkReader(MeasuredMap start) {
            networks = new TreeMap<>(start.networks());
            regions = new LinkedHashMap<>(start.regions());
        }

        /** @throws IOException if the chunk is invalid; this reader is then useless */
        void apply(String id, Bytes chunk) throws IOException {
            if (!idOf(chunk).equals(id)) {
                throw new IOException("chunk " + id + " has the wrong checksum");
            }
            words.clear();
            var in = new DataInputStream(new ByteArrayInputStream(chunk.toArray()));
            try {
                int format = in.readUnsignedByte();
                if (format != MapHead.FORMAT) {
                    throw new IllegalArgumentException("format: " + format + " (expected: " + MapHead.FORMAT + ")");
                }
                for (int kind = in.read(); kind >= 0; kind = in.read()) {
                    switch (kind) {
                        case PUT_NETWORK -> networks.put(NetworkKey.prefix(in.readLong()), entry(in));
                        case REMOVE_NETWORK -> networks.remove(NetworkKey.prefix(in.readLong()));
                        case PUT_REGION -> regions.put(sites(in), entry(in));
                        case REMOVE_REGION -> regions.remove(sites(in));
                        default -> throw new IllegalArgumentException("kind of change: " + kind);
                    }
                }
            } catch (EOFException e) {
                throw new IOException("chunk " + id + " is truncated", e);
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                throw new IOException("chunk " + id + " is invalid: " + e.getMessage(), e);
            }
        }

        /** @throws IOException if the result is not a valid map */
        MeasuredMap map() throws IOException {
            try {
                return new MeasuredMap(networks, regions);
            } catch (IllegalArgumentException e) {
                throw new IOException(e.getMessage(), e);
            }
        }

        private MapEntry entry(DataInputStream in) throws IOException {
            List<String> order = sites(in);
            Map<String, Integer> percents = new HashMap<>();
            List<Integer> millis = new ArrayList<>();
            for (String site : order) {
                int percent = in.readUnsignedByte();
                if (percent > 0) {
                    percents.put(site, percent);
                }
                millis.add((int) in.readShort());
            }
            SitePlacement placement = placements.computeIfAbsent(new SitePlacement(order, percents), same -> same);
            return new MapEntry(placement, in.readFloat(), millis, MapEntry.Reason.valueOf(word(in)));
        }

        private List<String> sites(DataInputStream in) throws IOException {
            List<String> sites = new ArrayList<>();
            for (int left = in.readUnsignedShort(); left > 0; left--) {
                sites.add(word(in));
            }
            return List.copyOf(sites);
        }

        private String word(DataInputStream in) throws IOException {
            int index = in.readUnsignedShort();
            if (index == words.size()) {
                words.add(in.readUTF());
            }
            return words.get(index);
        }
    }
}
