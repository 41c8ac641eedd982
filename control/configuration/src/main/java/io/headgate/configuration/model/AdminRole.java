package io.headgate.configuration.model;

import io.headgate.configuration.yaml.ConfigKeyword;
import java.util.Locale;

/** The role of an admin API token. Each role includes the permissions of those before it. */
public enum AdminRole implements ConfigKeyword {
    /** To look. */
    READ,
    /** To drain sites and bring them back. */
    OPERATE,
    /** To change the configuration. */
    ADMIN;

    @Override
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns whether this role permits the operations that require {@code needed}. */
    public boolean covers(AdminRole needed) {
        return compareTo(needed) >= 0;
    }
}
