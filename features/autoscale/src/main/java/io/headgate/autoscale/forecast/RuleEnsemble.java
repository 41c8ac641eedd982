package io.headgate.autoscale.forecast;

import static io.headgate.autoscale.forecast.LoadHistory.SLOT_MINUTES;
import static io.headgate.autoscale.forecast.LoadHistory.WEEK;

import java.nio.ByteBuffer;
import java.util.stream.IntStream;

/** Replays the rules of a {@link RuleSet} on one load, and chooses the best for a budget. Confined to its owner. */
final class RuleEnsemble {
    /** Rules have too little history before this, so their results are discarded. */
    private static final int UNSCORED_MINUTES = 6 * 60;

    /** Halves the weight of a slot's results each week. */
    private static final double DECAY = Math.pow(0.5, 1.0 / WEEK);

    private final RuleSet rules;
    private final RuleReplay[] replays;

    /** The capacity that each replay has paid for, including the price of its reversals. */
    private final double[] costs;

    /** The indexes of the replays in ascending order of cost, and then of index. A slot hardly changes it. */
    private final int[] byCost;

    /** The first {@link #candidateCount} of these are the replays that some budget may choose, in the same order. */
    private final int[] candidates;

    private int candidateCount;

    /** The sum of the replayed load, decayed like the replays' sums. */
    private double totalLoad;

    /** The number of replayed minutes, decayed in the same way. */
    private double totalMinutes;

    RuleEnsemble(ForecastModel model) {
        rules = model.rules();
        replays =
                rules.rules().stream().map(rule -> new RuleReplay(rule, model)).toArray(RuleReplay[]::new);
        costs = new double[replays.length];
        byCost = IntStream.range(0, replays.length).toArray();
        candidates = new int[replays.length];
        updateCosts();
    }

    /**
     * Replays the last week of a history, for rules that have not seen it. The history has only the peak and the mean
     * of each slot, so the minutes are approximate.
     */
    static RuleEnsemble trainedOn(LoadHistory history, long endSlot, ForecastModel model) {
        var ensemble = new RuleEnsemble(model);
        var loads = new SlotLoads();
        for (long slot = endSlot - WEEK; slot < endSlot; slot++) {
            int minutes = history.knownMinutes(slot, slot + 1);
            if (minutes > 0) {
                approximate(slot, minutes, history.peak(slot, slot + 1), history.mean(slot, slot + 1), loads);
                ensemble.learn(loads, LoadOutlook.of(history, slot, model.startUpMinutes()));
            }
        }
        return ensemble;
    }

    /** Fills {@code loads} with minutes that have this mean, and that end with up to a third at the peak. */
    private static void approximate(long slot, int minutes, double peak, double mean, SlotLoads loads) {
        double sum = mean * minutes;
        int atPeak = peak > 0 ? Math.clamp((long) (sum / peak), 1, Math.ceilDiv(minutes, 3)) : minutes;
        loads.clear();
        for (int i = 0; i < minutes; i++) {
            double load = i < minutes - atPeak ? Math.max(0, sum - atPeak * peak) / (minutes - atPeak) : peak;
            loads.add(slot * SLOT_MINUTES + i, load);
        }
    }

    /** Replays the minutes of a slot, with the outlook that was known at its start. */
    void learn(SlotLoads slot, LoadOutlook outlook) {
        for (int i = 0; i < slot.count(); i++) {
            totalLoad += slot.load(i);
        }
        double decay = outlook.knownMinutes() < UNSCORED_MINUTES ? 0 : DECAY;
        totalLoad *= decay;
        totalMinutes = (totalMinutes + slot.count()) * decay;
        for (RuleReplay replay : replays) {
            replay.play(slot, outlook);
            replay.decay(decay);
        }
        updateCosts();
    }

    private void updateCosts() {
        double perDay = totalMinutes > 0 ? 24 * 60 / totalMinutes : 0;
        for (int i = 0; i < replays.length; i++) {
            costs[i] = replays[i].paid() * rules.reversalFactor(replays[i].reversals() * perDay);
        }
        sortByCost();
        findCandidates();
    }

    /** Sorts by insertion, which takes linear time for an order that is almost right. */
    private void sortByCost() {
        for (int i = 1; i < byCost.length; i++) {
            int moved = byCost[i];
            int at = i;
            for (; at > 0 && precedes(moved, byCost[at - 1]); at--) {
                byCost[at] = byCost[at - 1];
            }
            byCost[at] = moved;
        }
    }

    private boolean precedes(int one, int other) {
        return costs[one] < costs[other] || (costs[one] == costs[other] && one < other);
    }

    /** Leaves out each rule that has lost as much as a cheaper one which every budget admits. That is most of them. */
    private void findCandidates() {
        candidateCount = 0;
        double leastLost = Double.POSITIVE_INFINITY;
        for (int index : byCost) {
            RuleReplay replay = replays[index];
            if (replay.lost() < leastLost) {
                candidates[candidateCount++] = index;
                leastLost = replay.rule().maxUtilisation() <= 1 ? replay.lost() : leastLost;
            }
        }
    }

    /** Allows every rule to scale down at once. */
    void endHolds() {
        for (RuleReplay replay : replays) {
            replay.endHold();
        }
    }

    /** Returns the rule that has cost least, including the price of its loss. */
    RuleChoice choose(double lossBudget) {
        double allowedLoss = lossBudget * totalLoad;
        double lossPrice = rules.lossPrice(lossBudget);
        double overrunPrice = rules.overrunPrice(lossBudget);
        double maxUtilisation = RuleSet.maxUtilisation(lossBudget);
        RuleReplay best = replays[0];
        double leastCost = Double.POSITIVE_INFINITY;
        for (int i = 0; i < candidateCount && costs[candidates[i]] < leastCost; i++) {
            RuleReplay replay = replays[candidates[i]];
            double lost = replay.lost();
            double cost = costs[candidates[i]]
                    + lossPrice * lost
                    + (lost > allowedLoss ? overrunPrice * (lost - allowedLoss) : 0);
            if (cost < leastCost && replay.rule().maxUtilisation() <= maxUtilisation) {
                best = replay;
                leastCost = cost;
            }
        }
        return new RuleChoice(best.rule(), totalLoad > 0 ? best.lost() / totalLoad : 0, lossBudget);
    }

    /** Returns the number of bytes that {@link #write} writes. */
    int bytes() {
        return rules.spendsBudget()
                ? replays.length * (RuleReplay.BYTES + RuleReplay.REVERSAL_BYTES) + 2 * Double.BYTES
                : replays.length * RuleReplay.BYTES + Double.BYTES;
    }

    void write(ByteBuffer out) {
        for (RuleReplay replay : replays) {
            replay.write(out);
        }
        out.putDouble(totalLoad);
        if (rules.spendsBudget()) {
            for (RuleReplay replay : replays) {
                replay.writeReversals(out);
            }
            out.putDouble(totalMinutes);
        }
    }

    void read(ByteBuffer in) {
        for (RuleReplay replay : replays) {
            replay.read(in);
        }
        totalLoad = in.getDouble();
        if (rules.spendsBudget()) {
            for (RuleReplay replay : replays) {
                replay.readReversals(in);
            }
            totalMinutes = in.getDouble();
        }
        updateCosts();
    }
}
