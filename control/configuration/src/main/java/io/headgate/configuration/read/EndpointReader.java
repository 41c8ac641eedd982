package io.headgate.configuration.read;

import io.headgate.balance.BalancerPlan;
import io.headgate.configuration.model.EndpointAddress;
import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.PoolConfig.SrvName;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.DeclaredNames;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlNode.ScalarKind;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the endpoints of a pool from the configuration: one list, or a list per site. */
final class EndpointReader {

    private final DeclaredNames sites;
    private final ReferencedFiles files;

    EndpointReader(DeclaredNames sites, ReferencedFiles files) {
        this.sites = sites;
        this.files = files;
    }

    /** Refers to the sites of endpoints that need not be read again. */
    void refer(@Nullable YamlValue value) {
        if (value != null && value.isMapping()) {
            value.named().forEach(sites::refer);
        }
    }

    /** The entries of a pool's {@code endpoints}. */
    record Entries(List<EndpointConfig> endpoints, List<SrvName> srvNames) {}

    /** @param mayBeEmpty whether there may be none, as others come later */
    @Nullable
    Entries read(YamlValue value, boolean mayBeEmpty) {
        Map<String, SourcePosition> seen = new HashMap<>();
        var entries = new Entries(new ArrayList<>(), new ArrayList<>(0));
        boolean empty = true;
        if (value.isMapping()) {
            for (Named entry : value.named()) {
                sites.refer(entry);
                add(entry.value(), entry.name(), entries, seen);
                empty &= entry.value().isEmptyList();
            }
        } else {
            add(value, null, entries, seen);
            empty = value.isEmptyList();
        }
        int count = entries.endpoints().size();
        if (count > BalancerPlan.MAX_ENDPOINTS) {
            return value.error(
                    Kind.VALUE, count + " endpoints (expected: at most " + BalancerPlan.MAX_ENDPOINTS + " in a pool)");
        }
        if (empty && !mayBeEmpty) {
            return value.error(Kind.VALUE, "the pool has no endpoints. Add at least one.");
        }
        return count == 0 && entries.srvNames().isEmpty() && !empty ? null : entries;
    }

    /** Drains the endpoints whose addresses are in the list {@code drained}, if there is one. */
    @Nullable
    List<EndpointConfig> withDrains(@Nullable List<EndpointConfig> endpoints, @Nullable YamlValue drained) {
        if (drained == null) {
            return endpoints;
        }
        Map<EndpointAddress, EndpointConfig> all = new LinkedHashMap<>();
        if (endpoints != null) {
            endpoints.forEach(endpoint -> all.put(endpoint.address(), endpoint));
        }
        for (YamlValue item : drained.items()) {
            EndpointAddress address = AddressReader.endpoint(item, files);
            if (address != null
                    && endpoints != null
                    && all.computeIfPresent(address, (_, endpoint) -> endpoint.leaving()) == null) {
                item.error(Kind.VALUE, address + " is not an endpoint of this pool. Remove it from drained.");
            }
        }
        return endpoints == null ? null : List.copyOf(all.values());
    }

    private void add(YamlValue list, @Nullable String site, Entries entries, Map<String, SourcePosition> seen) {
        for (YamlValue item : list.items()) {
            String added = item.isMapping()
                    ? item.object(section -> addMapping(section, site, entries))
                    : addAddress(item, site, entries);
            SourcePosition earlier = added == null ? null : seen.putIfAbsent(added, item.at());
            if (earlier != null) {
                item.error(Kind.DUPLICATE, added + " is already in this pool, at line " + earlier.line());
            }
        }
    }

    /** Returns the address that it has added, or null. */
    private @Nullable String addAddress(YamlValue value, @Nullable String site, Entries entries) {
        EndpointAddress address = AddressReader.endpoint(value, files);
        if (address == null) {
            return null;
        }
        entries.endpoints().add(new EndpointConfig(value.at(), address, site, EndpointConfig.DEFAULT_WEIGHT, false));
        return address.toString();
    }

    /** Returns the address or the SRV name that it has added, or null. */
    private @Nullable String addMapping(YamlSection section, @Nullable String site, Entries entries) {
        EndpointAddress address = section.read("address", written -> AddressReader.endpoint(written, files));
        String srvName = section.read("srv", EndpointReader::srvName);
        int weight = section.integer("weight", EndpointConfig.DEFAULT_WEIGHT, EndpointConfig.WEIGHT);
        boolean drain = section.flag("drain", false);
        int backupLevel = section.read("backup", 0, EndpointReader::backupLevel);
        Integer healthPort = section.read("health-port", port -> port.integer(EndpointAddress.PORT));
        if (section.exactlyOne("address", "srv") == null) {
            return null;
        }
        if (address != null) {
            entries.endpoints()
                    .add(new EndpointConfig(section.at(), address, site, weight, drain, backupLevel, healthPort));
            return address.toString();
        }
        if (srvName != null) {
            section.conflict("weight", "does not apply to srv, whose records have their own weights. Remove it.");
            entries.srvNames().add(new SrvName(section.at(), srvName, site, drain, backupLevel, healthPort));
        }
        return srvName;
    }

    private static @Nullable String srvName(YamlValue value) {
        String expected = "a DNS name without a port, such as _http._tcp.example.com";
        String text = value.text(new TextRule(TextRule.ANY.pattern(), 300, expected));
        if (text == null) {
            return null;
        }
        String name = text.endsWith(".") ? text.substring(0, text.length() - 1) : text;
        return TextRule.HOST.accepts(name) ? name.toLowerCase(Locale.ROOT) : value.wrong(expected);
    }

    private static @Nullable Integer backupLevel(YamlValue value) {
        var levels = new IntRange(1, EndpointConfig.BACKUP_LEVEL.max());
        if (value.node() instanceof Scalar scalar && scalar.kind() == ScalarKind.INTEGER) {
            return value.integer(levels);
        }
        if (value.isText()) {
            return value.wrongType("true, false, or a level " + levels);
        }
        Boolean isBackup = value.flag();
        if (isBackup == null) {
            return null;
        }
        return isBackup ? 1 : 0;
    }
}
