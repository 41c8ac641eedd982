package io.headgate.configuration.model;

import io.headgate.configuration.datastore.DataStoreConfig;
import io.headgate.configuration.delivery.SubscriptionConfig;
import io.headgate.configuration.delivery.TopicConfig;
import io.headgate.proxy.template.LookupMap;
import java.util.List;

/**
 * A kind of named configuration object that has its own top-level key, such as {@code limits}. A new kind needs:
 *
 * <ol>
 *   <li>a record for one object, and a reader that reports each problem with its position, value and accepted values;
 *   <li>a constant below, listed in {@link #ALL}, and a line in {@code NamedObjectsReader.read};
 *   <li>a definition {@code $defs/NOUN} in {@code front.schema.json}, to which the top-level key refers. {@code
 *       SchemaTest} reports what is missing there and in docs/reference/configuration/.
 * </ol>
 *
 * <p>Objects of the kind are then validated, compared and shared one by one, {@link Configuration#all} returns them,
 * and other readers can refer to their names. Listeners, hosts and pools are not such kinds, because each is validated
 * against the others.
 *
 * @param key the top-level key
 * @param noun the singular, for messages and for the schema
 * @param isForOthers whether an object that no other object refers to causes a warning
 * @param <T> the record of one object
 */
@SuppressWarnings("UnusedTypeParameter") // it gives Configuration.all its result type
public record ObjectKind<T>(String key, String noun, boolean isForOthers) {
    public static final ObjectKind<SiteConfig> SITES = new ObjectKind<>("sites", "site", /* isForOthers= */ false);

    public static final ObjectKind<NamedLimit> LIMITS = new ObjectKind<>("limits", "limit", /* isForOthers= */ true);

    public static final ObjectKind<ScalingConfig> SCALING =
            new ObjectKind<>("scaling", "scaling", /* isForOthers= */ false);

    public static final ObjectKind<IssuerConfig> ISSUERS =
            new ObjectKind<>("issuers", "issuer", /* isForOthers= */ true);

    public static final ObjectKind<AuthenticatorConfig> AUTHENTICATORS =
            new ObjectKind<>("authenticators", "authenticator", /* isForOthers= */ true);

    public static final ObjectKind<TopicConfig> TOPICS = new ObjectKind<>("topics", "topic", /* isForOthers= */ false);

    public static final ObjectKind<SubscriptionConfig> SUBSCRIPTIONS =
            new ObjectKind<>("subscriptions", "subscription", /* isForOthers= */ false);

    public static final ObjectKind<DataStoreConfig> DATA_STORES =
            new ObjectKind<>("data-stores", "data store", /* isForOthers= */ true);

    public static final ObjectKind<LookupMap> MAPS = new ObjectKind<>("maps", "map", /* isForOthers= */ true);

    public static final List<ObjectKind<?>> ALL =
            List.of(SITES, LIMITS, SCALING, ISSUERS, AUTHENTICATORS, TOPICS, SUBSCRIPTIONS, DATA_STORES, MAPS);

    /** Returns the names of the objects that exist without being declared. */
    public List<String> builtInNames() {
        return key.equals(ISSUERS.key) ? IssuerConfig.BUILT_IN_NAMES : List.of();
    }

    @Override
    public String toString() {
        return key;
    }
}
