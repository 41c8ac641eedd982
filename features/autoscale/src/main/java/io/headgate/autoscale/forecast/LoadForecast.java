package io.headgate.autoscale.forecast;

import static io.headgate.autoscale.forecast.LoadHistory.HOUR;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The history of one target's load, and the results of all sizing rules on it. It does not depend on the loss budget,
 * so several {@link ForecastPolicy} instances can share it. Confined to its owner.
 *
 * <p>It learns at the end of each quarter of an hour, in time proportional to the number of rules.
 */
public final class LoadForecast {
    private static final int DAY_MINUTES = 24 * 60;

    /** Keeps every sum finite. No target has this many replicas. */
    private static final double MAX_LOAD = 1e18;

    /** The stored bytes apart from the ensemble's. */
    private static final int COMMON_BYTES =
            Byte.BYTES + SlotLoads.BYTES + LoadHistory.BYTES + Long.BYTES + Integer.BYTES;

    private final ForecastModel model;
    private final SlotLoads current = new SlotLoads();
    private final LoadHistory history = new LoadHistory();
    private RuleEnsemble ensemble;

    /** The minute at which the last {@link LevelDrop} was detected. */
    private long droppedAtMinute = Long.MIN_VALUE;

    /** For the current slot. */
    private LoadOutlook outlook;

    private long revision = 1;

    /** The results of {@link #best} for the current slot. */
    private final Map<ForecastPolicy, RuleChoice> choices = new HashMap<>();

    public LoadForecast(ForecastModel model) {
        this.model = model;
        ensemble = new RuleEnsemble(model);
        outlook = LoadOutlook.of(history, /* slot= */ 0, model.startUpMinutes());
    }

    /**
     * Adds the load of a minute. A minute that is not later than the last one is ignored.
     *
     * @param minute minutes since 1970
     * @param load in units of size, 0 or more
     */
    public void add(long minute, double load) {
        if (!(load >= 0)) {
            throw new IllegalArgumentException("load: " + load + " (expected: 0 or more)");
        }
        if (current.count() > 0 && minute <= current.lastMinute()) {
            return;
        }
        if (current.count() == 0 || LoadHistory.slotOf(minute) > LoadHistory.slotOf(current.lastMinute())) {
            startSlot(minute);
        }
        current.add(minute, Math.min(load, MAX_LOAD));
    }

    private void startSlot(long minute) {
        long slot = LoadHistory.slotOf(minute);
        if (current.count() > 0) {
            learnCurrentSlot();
        }
        history.advanceTo(slot);
        if (slot % HOUR == 0 && LevelDrop.rescale(history, slot)) {
            droppedAtMinute = minute;
            ensemble.endHolds();
        }
        outlook = LoadOutlook.of(history, slot, model.startUpMinutes());
        choices.clear();
        revision++;
    }

    private void learnCurrentSlot() {
        long slot = LoadHistory.slotOf(current.lastMinute());
        history.advanceTo(slot + 1);
        for (int i = 0; i < current.count(); i++) {
            history.add(slot, current.load(i));
        }
        ensemble.learn(current, outlook);
        current.clear();
    }

    /** Returns whether the last week has a day's worth of data, of which some is from the last day. */
    public boolean isReady(long minute) {
        return outlook.knownMinutes() >= DAY_MINUTES && Math.abs(minute - current.lastMinute()) < DAY_MINUTES;
    }

    ForecastModel model() {
        return model;
    }

    /** Returns a positive number that increases with each slot, which is when the outlook and the best rules change. */
    public long revision() {
        return revision;
    }

    LoadOutlook outlook() {
        return outlook;
    }

    /** Returns the peak of the minutes that the outlook does not cover yet. */
    double currentPeak() {
        return current.peak();
    }

    boolean hasDroppedSince(long minute) {
        return droppedAtMinute > minute;
    }

    /** Returns the best rule for the policy's budget. */
    RuleChoice best(ForecastPolicy policy) {
        RuleChoice choice = choices.get(policy);
        if (choice == null) {
            choice = ensemble.choose(policy.lossBudget());
            choices.put(policy, choice);
        }
        return choice;
    }

    /**
     * Returns the whole state, 11 to 15 KiB: the version of the rule set, the fields in their order, and a CRC-32C of
     * all that. Numbers are big-endian.
     */
    public byte[] toBytes() {
        ByteBuffer out = ByteBuffer.allocate(COMMON_BYTES + ensemble.bytes())
                .put(model.rules().version());
        current.write(out);
        history.write(out);
        ensemble.write(out);
        out.putLong(droppedAtMinute);
        return out.putInt(checksum(out.array())).array();
    }

    /**
     * Restores a forecast. With the same model, it continues as if it had not stopped. If it was stored with other
     * rules, the model's rules are replayed on the stored history.
     *
     * @throws IllegalArgumentException if the bytes are damaged or of an unknown version
     */
    public static LoadForecast fromBytes(ForecastModel model, byte[] bytes) {
        RuleSet storedRules = Stream.of(model.rules(), RuleSet.CAUTIOUS, RuleSet.SPENDING)
                .filter(rules -> bytes.length > 0 && bytes[0] == rules.version())
                .findFirst()
                .orElse(model.rules());
        var stored = new RuleEnsemble(new ForecastModel(storedRules, model.startUpMinutes(), model.rounding()));
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (bytes.length != COMMON_BYTES + stored.bytes() || in.get() != storedRules.version()) {
            throw new IllegalArgumentException(
                    "unknown format of " + bytes.length + " bytes (expected: version 1 or 2)");
        }
        if (in.getInt(bytes.length - Integer.BYTES) != checksum(bytes)) {
            throw new IllegalArgumentException("the checksum does not match");
        }
        var forecast = new LoadForecast(model);
        forecast.current.read(in);
        forecast.history.read(in);
        stored.read(in);
        forecast.droppedAtMinute = in.getLong();
        if (forecast.current.count() > 0) {
            long slot = LoadHistory.slotOf(forecast.current.lastMinute());
            forecast.outlook = LoadOutlook.of(forecast.history, slot, model.startUpMinutes());
            forecast.ensemble =
                    storedRules == model.rules() ? stored : RuleEnsemble.trainedOn(forecast.history, slot, model);
        }
        return forecast;
    }

    private static int checksum(byte[] bytes) {
        var crc = new CRC32C();
        crc.update(bytes, 0, bytes.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
