package io.headgate.configuration.read;

import com.maxmind.db.CHMCache;
import com.maxmind.db.DatabaseRecord;
import com.maxmind.db.InvalidNetworkException;
import com.maxmind.db.MaxMindDbCreator;
import com.maxmind.db.MaxMindDbParameter;
import com.maxmind.db.Reader;
import io.headgate.base.ErrorText;
import io.headgate.dns.steering.SiteMap;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.IpPrefix;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Builds a GeoDNS map from the sites configured for countries and continents, and a GeoIP database in MaxMind's format.
 * GeoLite2-Country, GeoLite2-City and DB-IP's lite databases have the fields that it reads.
 *
 * @param countries sites by ISO 3166-1 code, such as {@code DE}
 * @param continents sites by code, such as {@code EU}; for countries that are not in {@code countries}
 */
record GeoIpSiteMap(Map<String, List<String>> countries, Map<String, List<String>> continents) {
    /** ISO 3166-1 alpha-2, and what continents have. */
    static final Pattern CODE = Pattern.compile("[A-Z]{2}");

    /**
     * A database as a map.
     *
     * @param known codes of the database, so that others can be told
     */
    record Located(SiteMap map, Codes known) {}

    /** Codes of countries, and of continents, some of which are the same. */
    record Codes(SortedSet<String> countries, SortedSet<String> continents) {
        Codes() {
            this(new TreeSet<>(), new TreeSet<>());
        }

        boolean isEmpty() {
            return countries.isEmpty() && continents.isEmpty();
        }
    }

    /**
     * What is read of a record; the rest is skipped. Some providers have a mapping for a country or a continent, others
     * its code, or its name with the code beside it.
     */
    public record Location(
            @MaxMindDbParameter(name = "country") @Nullable Area country,

            @MaxMindDbParameter(name = "country_code") @Nullable
            String countryCode,

            @MaxMindDbParameter(name = "registered_country") @Nullable
            Area registeredCountry,

            @MaxMindDbParameter(name = "continent") @Nullable
            Area continent,

            @MaxMindDbParameter(name = "continent_code") @Nullable
            String continentCode) {

        /** Where the network is, or else where it is registered. */
        @Nullable
        String countryIn() {
            String code = country == null || country.isoCode() == null ? countryCode : country.isoCode();
            return code != null || registeredCountry == null ? code : registeredCountry.isoCode();
        }

        @Nullable
        String continentIn() {
            return continent == null || continent.code() == null ? continentCode : continent.code();
        }

        boolean isInArea() {
            return country != null || registeredCountry != null || continent != null;
        }
    }

    /** A country has the one code, a continent the other. */
    public record Area(
            @MaxMindDbParameter(name = "iso_code") @Nullable String isoCode,
            @MaxMindDbParameter(name = "code") @Nullable String code) {

        /** Reads text in place of a mapping: a code, or a name, which says nothing. */
        @MaxMindDbCreator
        public static Area of(String text) {
            String code = CODE.matcher(text).matches() ? text : null;
            return new Area(code, code);
        }
    }

    /** @throws IOException if the file cannot be read or is no such database */
    Located read(Path file) throws IOException {
        var known = new Codes();
        return new Located(SiteMap.of(networks(file, known), List.of()), known);
    }

    /**
     * The sites of every network of a database whose country or continent is named.
     *
     * @param known gets the codes that the database has
     * @throws IOException if the file cannot be read or is no such database
     */
    Map<IpPrefix, List<String>> networks(Path file, Codes known) throws IOException {
        var networks = new HashMap<IpPrefix, List<String>>();
        boolean hasAreas = false;
        try (var reader = new Reader(file.toFile(), Reader.FileMode.MEMORY, new CHMCache())) {
            var all = reader.networks(Location.class);
            while (all.hasNext()) {
                DatabaseRecord<Location> next = all.next();
                if (next.data() == null) {
                    continue;
                }
                hasAreas |= next.data().isInArea();
                List<String> sites = sites(next.data(), known);
                if (sites != null) {
                    InetAddress address = next.network().networkAddress();
                    networks.put(new IpPrefix(address(address), next.network().prefixLength()), sites);
                }
            }
        } catch (InvalidNetworkException | RuntimeException e) {
            // The library has one of its own for each way in which a file can be something else.
            throw new IOException(ErrorText.of(e), e);
        }
        if (hasAreas && known.isEmpty()) {
            throw new IOException("it has no country or continent codes");
        }
        return networks;
    }

    private @Nullable List<String> sites(Location location, Codes known) {
        String country = location.countryIn();
        String continent = location.continentIn();
        if (country != null) {
            known.countries().add(country);
        }
        if (continent != null) {
            known.continents().add(continent);
        }
        List<String> sites = country == null ? null : countries.get(country);
        return sites != null || continent == null ? sites : continents.get(continent);
    }

    private static IpAddress address(InetAddress address) {
        ByteBuffer octets = ByteBuffer.wrap(address.getAddress());
        return octets.remaining() == 4
                ? new IpAddress.V4(octets.getInt())
                : new IpAddress.V6(octets.getLong(), octets.getLong());
    }
}
