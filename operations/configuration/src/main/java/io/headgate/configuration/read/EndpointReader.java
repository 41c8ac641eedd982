package io.headgate.configuration.read;

import io.headgate.balance.BalancerPlan;
import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.DeclaredNames;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the endpoints of a pool from the configuration: one list, or a list per site. */
final class EndpointReader {

    private final DeclaredNames sites;

    EndpointReader(DeclaredNames sites) {
        this.sites = sites;
    }

    /** Refers to the sites of endpoints that need not be read again. */
    void refer(@Nullable YamlValue value) {
        if (value != null && value.isMapping()) {
            value.named().forEach(sites::refer);
        }
    }

    /** @param mayBeEmpty whether there may be none, as others come later */
    @Nullable
    List<EndpointConfig> read(YamlValue value, boolean mayBeEmpty) {
        Map<EndpointAddress, SourcePosition> seen = new HashMap<>();
        List<EndpointConfig> endpoints = new ArrayList<>();
        boolean empty = true;
        if (value.isMapping()) {
            for (Named entry : value.named()) {
                sites.refer(entry);
                add(entry.value(), entry.name(), endpoints, seen);
                empty &= entry.value().isEmptyList();
            }
        } else {
            add(value, null, endpoints, seen);
            empty = value.isEmptyList();
        }
        if (endpoints.size() > BalancerPlan.MAX_ENDPOINTS) {
            return value.error(
                    Kind.VALUE,
                    endpoints.size() + " endpoints (expected: at most " + BalancerPlan.MAX_ENDPOINTS + " in a pool)");
        }
        if (empty && !mayBeEmpty) {
            return value.error(Kind.VALUE, "the pool has no endpoints. Add at least one.");
        }
        return endpoints.isEmpty() && !empty ? null : endpoints;
    }

    private static void add(
            YamlValue list,
            @Nullable String site,
            List<EndpointConfig> endpoints,
            Map<EndpointAddress, SourcePosition> seen) {
        for (YamlValue item : list.items()) {
            EndpointConfig endpoint = endpoint(item, site);
            if (endpoint == null) {
                continue;
            }
            SourcePosition earlier = seen.putIfAbsent(endpoint.address(), item.at());
            if (earlier != null) {
                item.error(Kind.DUPLICATE, endpoint.address() + " is already in this pool, at line " + earlier.line());
            }
            endpoints.add(endpoint);
        }
    }

    private static @Nullable EndpointConfig endpoint(YamlValue value, @Nullable String site) {
        if (!value.isMapping()) {
            EndpointAddress address = AddressReader.endpoint(value);
            return address == null
                    ? null
                    : new EndpointConfig(value.at(), address, site, EndpointConfig.DEFAULT_WEIGHT, false);
        }
        return value.object(section -> {
            EndpointAddress address = section.require("address", AddressReader::endpoint);
            int weight = section.integer("weight", EndpointConfig.DEFAULT_WEIGHT, EndpointConfig.WEIGHT);
            boolean drain = section.flag("drain", false);
            return address == null ? null : new EndpointConfig(value.at(), address, site, weight, drain);
        });
    }
}
