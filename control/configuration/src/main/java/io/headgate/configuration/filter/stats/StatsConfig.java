package io.headgate.configuration.filter.stats;

import io.headgate.configuration.yaml.ConfigKeyword;
import java.util.Locale;

/** The settings of the route key {@code stats}. */
public record StatsConfig(Format format) {
    /** The page that the route responds with. */
    public enum Format implements ConfigKeyword {
        HTML,
        /** The text of nginx's {@code stub_status}. */
        NGINX,
        PROMETHEUS;

        @Override
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
