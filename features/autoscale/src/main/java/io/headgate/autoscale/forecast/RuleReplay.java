package io.headgate.autoscale.forecast;

import java.nio.ByteBuffer;
import java.util.function.DoubleUnaryOperator;

/**
 * Simulates a target that follows one {@link SizingRule}, and sums what it pays for, the load that it cannot serve
 * and its reversals. New capacity is paid for at once and serves after the start-up time. Only one increase starts at a
 * time, which overstates the loss during a steep rise. Confined to its owner.
 */
final class RuleReplay {
    static final int BYTES = 5 * Double.BYTES + 2 * Long.BYTES;
    static final int REVERSAL_BYTES = Long.BYTES + Byte.BYTES + Double.BYTES;

    private final SizingRule rule;
    private final int startUpMinutes;
    private final DoubleUnaryOperator rounding;

    // Invariant: serving <= starting <= size. An increase is starting while serving < starting.
    private double size;
    private double starting;
    private double serving;
    private long servesAtMinute;

    private long heldUntilMinute;
    private long changedAtMinute;
    private boolean wasIncrease;
    private double paid;
    private double lost;
    private double reversals;

    RuleReplay(SizingRule rule, ForecastModel model) {
        this.rule = rule;
        startUpMinutes = model.startUpMinutes();
        rounding = model.rounding();
    }

    /** Replays the minutes of a slot, with the outlook that was known at its start. */
    void play(SlotLoads slot, LoadOutlook outlook) {
        if (isQuiet(slot, outlook)) {
            paid += size * slot.count();
            return;
        }
        double peak = 0;
        double covered = Double.NEGATIVE_INFINITY;
        boolean wasHeld = false;
        for (int i = 0; i < slot.count(); i++) {
            long minute = slot.minute(i);
            double load = slot.load(i);
            peak = load > peak ? load : peak;
            // After the first minute, only more load or the end of the hold can change the rule's decision.
            if (load > covered || (wasHeld && minute > heldUntilMinute)) {
                resize(rule.next(outlook, peak, size, heldUntilMinute - minute, rounding), minute);
                covered = rule.loadCovered(size);
                wasHeld = minute <= heldUntilMinute;
            }
            if (serving != size) {
                startCapacity(minute);
            }
            paid += size;
            if (load > serving) {
                lost += load - serving;
            }
        }
    }

    /** Returns whether the size neither changes nor is exceeded in the slot. That is so in most. */
    private boolean isQuiet(SlotLoads slot, LoadOutlook outlook) {
        // A decrease is likeliest after the hold, and otherwise at the start, when ending the hold saves most.
        long heldMinutes = slot.lastMinute() > heldUntilMinute ? -1 : heldUntilMinute - slot.minute(0);
        return serving == size
                && slot.peak() <= size
                && rule.required(outlook, slot.peak()) <= size
                && rule.next(outlook, slot.load(0), size, heldMinutes, rounding) == size;
    }

    private void resize(double next, long minute) {
        if (next == size) {
            return;
        }
        boolean isIncrease = next > size;
        if (isIncrease != wasIncrease && minute - changedAtMinute <= SizingRule.HOLD_MINUTES) {
            reversals++;
        }
        changedAtMinute = minute;
        wasIncrease = isIncrease;
        heldUntilMinute = isIncrease ? minute + SizingRule.HOLD_MINUTES : 0;
        size = next;
        starting = Math.min(starting, size);
        serving = Math.min(serving, size);
    }

    private void startCapacity(long minute) {
        if (serving == starting) {
            starting = size;
            servesAtMinute = minute + startUpMinutes;
        }
        if (minute >= servesAtMinute) {
            serving = starting;
        }
    }

    /** Allows a decrease at once. */
    void endHold() {
        heldUntilMinute = 0;
    }

    /** Multiplies the sums, so that older minutes count less. */
    void decay(double factor) {
        paid *= factor;
        lost *= factor;
        reversals *= factor;
    }

    SizingRule rule() {
        return rule;
    }

    double paid() {
        return paid;
    }

    double lost() {
        return lost;
    }

    double reversals() {
        return reversals;
    }

    void write(ByteBuffer out) {
        out.putDouble(size).putDouble(starting).putDouble(serving).putLong(servesAtMinute);
        out.putLong(heldUntilMinute).putDouble(paid).putDouble(lost);
    }

    void read(ByteBuffer in) {
        size = in.getDouble();
        starting = in.getDouble();
        serving = in.getDouble();
        servesAtMinute = in.getLong();
        heldUntilMinute = in.getLong();
        paid = in.getDouble();
        lost = in.getDouble();
    }

    void writeReversals(ByteBuffer out) {
        out.putLong(changedAtMinute).put((byte) (wasIncrease ? 1 : 0)).putDouble(reversals);
    }

    void readReversals(ByteBuffer in) {
        changedAtMinute = in.getLong();
        wasIncrease = in.get() != 0;
        reversals = in.getDouble();
    }
}
