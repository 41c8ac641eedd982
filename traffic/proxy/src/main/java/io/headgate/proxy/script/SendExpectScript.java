package io.headgate.proxy.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** A script of steps, each of which sends its bytes and then waits for the expected ones. */
public record SendExpectScript(List<Step> steps) implements TcpScript {
    public static final int MAX_STEPS = 32;

    /**
     * One step, with its bytes in hexadecimal.
     *
     * @param sendHex empty to send nothing
     * @param expectHex must occur in the input after the previous step's match; empty not to wait
     */
    public record Step(String sendHex, String expectHex) {
        public Step {
            sendHex = sendHex.toLowerCase(Locale.ROOT);
            expectHex = expectHex.toLowerCase(Locale.ROOT);
        }

        /** Omits the bytes, which may be a password. */
        @Override
        public String toString() {
            return "Step[sends " + sendHex.length() / 2 + " bytes, expects " + expectHex.length() / 2 + "]";
        }
    }

    public SendExpectScript {
        steps = List.copyOf(steps);
        if (steps.isEmpty() || steps.size() > MAX_STEPS) {
            throw new IllegalArgumentException("steps: " + steps.size() + " (expected: 1.." + MAX_STEPS + ")");
        }
    }

    @Override
    public ScriptRun newRun() {
        return new Run(steps);
    }

    @Override
    public String identity() {
        return steps.stream().map(step -> step.sendHex + "/" + step.expectHex).collect(Collectors.joining(" "));
    }

    private static final class Run extends ScriptRun {
        private final List<Step> steps;
        /** The number of steps that have sent their bytes. */
        private int started;

        private String expected = "";

        Run(List<Step> steps) {
            this.steps = steps;
        }

        @Override
        boolean advance() {
            int at = input.indexOf(expected);
            if (at < 0) {
                // Only the end of the input can be the beginning of a match.
                input.delete(0, Math.max(0, input.length() - expected.length() + 1));
                return false;
            }
            input.delete(0, at + expected.length());
            if (started == steps.size()) {
                pass();
            } else {
                Step next = steps.get(started++);
                send(bytes(next.sendHex));
                expected = bytes(next.expectHex);
            }
            return true;
        }

        private static String bytes(String hex) {
            return new String(HexFormat.of().parseHex(hex), ISO_8859_1);
        }

        @Override
        public String awaited() {
            return "the expected reply of step " + started;
        }
    }
}
