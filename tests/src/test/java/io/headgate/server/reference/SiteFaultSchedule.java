package io.headgate.server.reference;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Builds the list of faults of a run. It depends only on the options, so a slow machine omits no fault. */
final class SiteFaultSchedule {
    private static final int RECOVERY_SECONDS = 10;
    private static final int MOVE_SECONDS = 30;
    private static final int DISASTER_SECONDS = 160;
    private static final List<SiteFault.Kind> OTHER_KINDS = Stream.of(SiteFault.Kind.values())
            .filter(kind -> !kind.movesWriter())
            .toList();

    /** In days: past the renewal of a local certificate, of a machine's, past its expiry, and before its issue. */
    private static final List<String> CLOCK_OFFSETS = List.of("+10", "+40", "+100", "-10");

    private SiteFaultSchedule() {}

    static List<SiteFault> parse(List<String> names) {
        List<SiteFault> faults = names.stream().map(SiteFault::parse).toList();
        String writer = "east";
        for (SiteFault fault : faults) {
            if (fault.kind() == (writer.equals("east") ? SiteFault.Kind.FAILBACK : SiteFault.Kind.FAILOVER)) {
                throw new IllegalArgumentException(
                        "--faults: " + fault + " while " + writer + " is already the writer");
            }
            writer = fault.kind().movesWriter() ? ReferenceDeployment.other(writer) : writer;
        }
        return faults;
    }

    /** Returns a disaster and planned moves for each ten minutes, with all other kinds in turn between them. */
    static List<SiteFault> generate(long seed, int minutes, boolean hasAgents) {
        if (minutes < 1 || minutes > 1440) {
            throw new IllegalArgumentException("--minutes: " + minutes + " (expected: 1..1440)");
        }
        // The first values of Random are alike for neighbouring seeds.
        var random = new Random(new Random(seed).nextLong());
        // Without agents, an operator must not promote while clients still reach the old primary.
        List<String> losses = hasAgents ? List.of("cut", "power", "split") : List.of("cut", "power");
        List<SiteFault> faults = new ArrayList<>();
        int secondsLeft = minutes * 60;
        for (int round = 0; round < (minutes + 5) / 10; round++) {
            var moves = Arrays.asList("failover", "disaster:" + losses.get(random.nextInt(losses.size())));
            Collections.shuffle(moves, random);
            moves.forEach(move -> faults.addAll(parse(List.of(move, "failback"))));
            secondsLeft -= DISASTER_SECONDS + 3 * MOVE_SECONDS;
        }
        List<SiteFault.Kind> deck = new ArrayList<>();
        // From ten minutes on, a run has every kind.
        int minimumFaults = minutes < 10 ? 1 : faults.size() + OTHER_KINDS.size();
        while (secondsLeft > 0 || faults.size() < minimumFaults) {
            if (deck.isEmpty()) {
                deck.addAll(OTHER_KINDS);
                Collections.shuffle(deck, random);
            }
            SiteFault.Kind kind = deck.removeLast();
            var sites = new ArrayList<>(SiteFault.SITES);
            Collections.shuffle(sites, random);
            List<String> arguments = kind == SiteFault.Kind.CLOCK
                    ? List.of(sites.getFirst(), CLOCK_OFFSETS.get(random.nextInt(CLOCK_OFFSETS.size())))
                    : sites.subList(0, kind.arity);
            var fault = new SiteFault(kind, arguments, 5 + random.nextInt(41));
            faults.add(random.nextInt(faults.size() + 1), fault);
            secondsLeft -= fault.seconds() + RECOVERY_SECONDS;
        }
        return List.copyOf(faults);
    }
}
