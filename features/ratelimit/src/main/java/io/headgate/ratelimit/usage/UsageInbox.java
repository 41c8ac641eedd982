package io.headgate.ratelimit.usage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * The stored batches of one period that wait for the aggregator, with the writers' receipts and the manifest. It needs
 * a storage whose conditional writes are atomic. Confined to one thread; blocks.
 */
final class UsageInbox {
    private final UsageStorage storage;
    private final UsageLog log;
    private final String batchPrefix;
    private final String receiptPrefix;
    private final String manifestName;

    UsageInbox(UsageStorage storage, UsageLog log, UsagePeriod period) {
        this.storage = storage;
        this.log = log;
        batchPrefix = UsageLog.data(period) + "inbox/";
        receiptPrefix = UsageLog.data(period) + "receipt/";
        manifestName = UsageLog.data(period) + "manifest";
    }

    /** Adds the next batches of one writer, unless its receipt shows that an earlier call has added them. */
    void add(List<InboxBatch> batches) throws IOException {
        Map<String, byte[]> values = new LinkedHashMap<>();
        batches.forEach(batch -> values.put(name(batch.id()), UsageCodec.encodeInboxBatch(batch)));
        InboxBatch.Id last = batches.getLast().id();
        String receipt = receiptPrefix + HexFormat.of().toHexDigits(last.writer());
        long previous = last.sequence() - batches.size();
        byte[] expected = previous == 0 ? null : UsageCodec.encodeReceipt(previous);
        for (int conflicts = 0; conflicts < UsageLog.MAX_CONFLICTS; conflicts++) {
            if (storage.replace(receipt, expected, UsageCodec.encodeReceipt(last.sequence()), values)) {
                return;
            }
            // The receipt is ahead after a lost response, and behind after a restore.
            expected = storage.get(receipt);
            if (expected != null && log.parse(receipt, expected, UsageCodec::receipt) >= last.sequence()) {
                return;
            }
        }
        throw UsageLog.contended();
    }

    boolean contains(InboxBatch.Id id) throws IOException {
        return storage.get(name(id)) != null;
    }

    boolean isEmpty() throws IOException {
        return storage.first(batchPrefix, batchPrefix + UsageLog.LAST, 1).isEmpty();
    }

    /** Returns the first batches in the order of their names, for the aggregator. */
    List<InboxBatch> oldest(int limit) throws IOException {
        SortedMap<String, byte[]> values = storage.first(batchPrefix, batchPrefix + UsageLog.LAST, limit);
        // Hundreds of writers would fill the store before any one of them had written enough to compact it.
        values.values().forEach(storage::countForReclaim);
        return parse(values);
    }

    List<InboxBatch> all() throws IOException {
        return parse(storage.range(batchPrefix, batchPrefix + UsageLog.LAST));
    }

    void delete(List<InboxBatch.Id> ids) throws IOException {
        storage.deleteAll(ids.stream().map(this::name).toList());
    }

    /** Returns the batches of the last sum. No other batch can be both in the log and in the inbox. */
    Set<InboxBatch.Id> manifest() throws IOException {
        byte[] stored = storage.get(manifestName);
        return stored == null ? Set.of() : log.parse(manifestName, stored, UsageCodec::manifest);
    }

    /** Returns the write that must accompany the sum of these batches. */
    Map<String, byte[]> manifestWrite(List<InboxBatch.Id> ids) {
        return Map.of(manifestName, UsageCodec.encodeManifest(ids));
    }

    private List<InboxBatch> parse(SortedMap<String, byte[]> values) throws IOException {
        List<InboxBatch> batches = new ArrayList<>();
        for (Map.Entry<String, byte[]> value : values.entrySet()) {
            batches.add(log.parse(value.getKey(), value.getValue(), bytes -> decode(value.getKey(), bytes)));
        }
        return batches;
    }

    /** Rejects a batch under a wrong name, which would never be deleted and so be counted again and again. */
    private InboxBatch decode(String name, byte[] bytes) throws IOException {
        InboxBatch batch = UsageCodec.inboxBatch(bytes);
        if (!name.equals(name(batch.id()))) {
            throw new IOException("the batch belongs at " + storage.locate(name(batch.id())));
        }
        return batch;
    }

    private String name(InboxBatch.Id id) {
        return batchPrefix + id.name();
    }
}
