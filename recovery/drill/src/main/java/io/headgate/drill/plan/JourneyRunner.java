package io.headgate.drill.plan;

import io.headgate.base.ErrorText;
import io.headgate.configuration.yaml.TextFile;
import io.headgate.probe.HttpStepResult;
import io.headgate.probe.Journey;
import io.headgate.probe.JourneyResult;
import io.headgate.probe.VantagePoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs the synthetic checks (journeys) of a drill plan, supplying the secrets that they need. Thread-safe. */
public record JourneyRunner(DrillPlan plan) {
    /**
     * Runs a synthetic check from a vantage point.
     *
     * @throws IOException naming the secret that cannot be read
     */
    public JourneyResult take(Journey journey, VantagePoint vantage) throws IOException, InterruptedException {
        Map<String, String> values = new HashMap<>();
        for (Map.Entry<String, Path> secret : plan.secrets().entrySet()) {
            try {
                values.put(secret.getKey(), TextFile.read(secret.getValue()).strip());
            } catch (IOException e) {
                throw new IOException("secrets." + secret.getKey() + ": cannot read the file: " + ErrorText.of(e), e);
            }
        }
        return journey.run(vantage, values);
    }

    /** Null if it works, and otherwise what does not. */
    public @Nullable String trouble(String name, VantagePoint vantage) throws InterruptedException {
        Journey journey = plan.journeys().get(name);
        if (journey == null) {
            return name + ": the plan has no journey of this name";
        }
        try {
            return trouble(take(journey, vantage));
        } catch (IOException e) {
            return ErrorText.of(e);
        }
    }

    /** Null if it went well, and otherwise which step did not, and why. */
    public static @Nullable String trouble(JourneyResult result) {
        for (HttpStepResult step : result.steps()) {
            if (step.outcome() == HttpStepResult.Outcome.FAILED) {
                return result.journey() + ", " + step.name() + ": " + String.join("; ", step.problems());
            }
        }
        return null;
    }
}
