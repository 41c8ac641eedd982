package io.headgate.autoscale.backtest;

import io.headgate.autoscale.recommend.Minutes;
import io.headgate.autoscale.recommend.Recommendation;
import io.headgate.autoscale.recommend.Recommender;
import io.headgate.autoscale.recommend.RecommenderInput;
import io.headgate.autoscale.recommend.RecommenderSettings;
import io.headgate.autoscale.recommend.ScalingResource;
import io.headgate.autoscale.recommend.ScalingTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The recommendation that a {@link Recommender} gives at the end of a trace, for a target whose size never changed.
 *
 * @param service of the trace
 * @param recommendation for it
 */
public record TraceRecommendation(String service, Recommendation recommendation) {
    private static final String REPLICA = "all";

    /**
     * Asks for every service of a trace.
     *
     * @param target that each of them is; its name is not looked at
     * @param resource that the trace has
     * @param size that they have
     * @param decimal the mark before a fraction; null to find out
     * @throws TraceException if the trace cannot be read, with the place
     */
    public static List<TraceRecommendation> of(
            Path trace,
            ScalingTarget target,
            ScalingResource resource,
            RecommenderSettings settings,
            double size,
            @Nullable Character decimal)
            throws IOException {
        TraceFormat format = TraceFormat.of(trace, decimal);
        var asked = new ArrayList<ServiceReplay>();
        TraceReader.read(trace, format, name -> {
            if (asked.size() == Backtest.MOST_SERVICES) {
                throw new IllegalArgumentException(
                        trace + ": more than " + Backtest.MOST_SERVICES + " services. Split the trace.");
            }
            var next =
                    new ServiceReplay(name, new Recommender(target, settings, size), resource, format.everyMinutes());
            asked.add(next);
            return next.timeline;
        });
        var advice = new ArrayList<TraceRecommendation>();
        for (ServiceReplay each : asked) {
            each.timeline.end();
            each.last.ifPresent(recommendation -> advice.add(new TraceRecommendation(each.name, recommendation)));
        }
        return advice;
    }

    /** A service while its trace is read. */
    private static final class ServiceReplay {
        private final String name;
        private final Recommender recommender;
        private final ScalingResource resource;
        private final TraceResampler timeline;
        private Optional<Recommendation> last = Optional.empty();

        ServiceReplay(String name, Recommender recommender, ScalingResource resource, int everyMinutes) {
            this.name = name;
            this.recommender = recommender;
            this.resource = resource;
            timeline = new TraceResampler(everyMinutes, this::hear);
        }

        private void hear(long first, double[] demand, int count) {
            for (int i = 0; i < count; i++) {
                long now = (first + i) * Minutes.MILLIS;
                if (demand[i] >= 0) {
                    recommender.step(new RecommenderInput.Usage(REPLICA, resource, demand[i], now), now);
                }
                last = recommender.step(new RecommenderInput.Tick(), now).or(() -> last);
            }
        }
    }
}
