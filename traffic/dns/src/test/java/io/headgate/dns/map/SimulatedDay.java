package io.headgate.dns.map;

import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.IpPrefix;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Simulates a day of clients around the world under several steering strategies, with one of six sites lost at its
 * busiest hour. {@code traffic/dns/day} prints the table.
 *
 * <p>Networks are busy in their own evening. The way to a site is as long as the distance, plus the last mile, plus
 * what the client's provider adds: every seventh has a detour of 40 to 160 ms to a site. Maps are made every ten
 * minutes from what was measured in the ten before: demand, and round trips with an error of up to a tenth, which
 * lasts, as they are remembered for days.
 */
final class SimulatedDay {
    private static final int STEPS = 144;
    private static final int PROVIDERS = 8;
    private static final String LOST = "frankfurt";
    private static final int LOST_FROM = 108;
    private static final int LOST_UNTIL = 120;

    /** Where clients are, when their day begins, and how many they are. */
    private record City(double latitude, double longitude, int offsetHours, double share) {}

    private static final List<City> CITIES = List.of(
            new City(40.7, -74.0, -5, 0.12),
            new City(41.9, -87.6, -6, 0.06),
            new City(34.1, -118.2, -8, 0.08),
            new City(19.4, -99.1, -6, 0.05),
            new City(-23.6, -46.6, -3, 0.08),
            new City(51.5, -0.1, 0, 0.09),
            new City(48.9, 2.4, 1, 0.07),
            new City(52.5, 13.4, 1, 0.08),
            new City(41.0, 29.0, 3, 0.05),
            new City(6.5, 3.4, 1, 0.03),
            new City(28.6, 77.2, 5, 0.10),
            new City(1.4, 103.8, 8, 0.05),
            new City(-6.2, 106.8, 7, 0.05),
            new City(35.7, 139.7, 9, 0.06),
            new City(-33.9, 151.2, 10, 0.03));

    /** Where the sites are. The capacity is a share of all demand at its highest. */
    private record Place(String name, double latitude, double longitude, double capacity) {}

    private static final List<Place> PLACES = List.of(
            new Place("virginia", 39.0, -77.5, 0.40),
            new Place("oregon", 45.6, -121.2, 0.25),
            new Place("saopaulo", -23.5, -46.6, 0.10),
            new Place("frankfurt", 50.1, 8.7, 0.35),
            new Place("singapore", 1.3, 103.8, 0.25),
            new Place("tokyo", 35.7, 139.7, 0.20));

    private static final class Client {
        private final IpPrefix prefix;
        private final City city;
        private final double size;
        private final double[] millis;
        private final double[] kilometres;

        Client(IpPrefix prefix, City city, double size, double[] millis, double[] kilometres) {
            this.prefix = prefix;
            this.city = city;
            this.size = size;
            this.millis = millis;
            this.kilometres = kilometres;
        }

        double demand(int step) {
            double hour = step * 24.0 / STEPS + city.offsetHours();
            return size * (0.55 + 0.45 * Math.cos(2 * Math.PI * (hour - 20) / 24));
        }
    }

    /** Who sends clients somewhere: the share of each network's demand at each site, {@code [client][site]}. */
    private interface Steering {
        double[][] shares(int step, boolean[] up);
    }

    /**
     * What came of a way to steer.
     *
     * @param meanMillis the mean round trip of a unit of demand
     * @param p95Millis what 95 of 100 do not exceed
     * @param overload the share of the day's demand that stood above the capacity of its site
     * @param worstOverload the same in the worst ten minutes
     * @param moved how often a unit of demand changed its site that day
     */
    record Outcome(double meanMillis, double p95Millis, double overload, double worstOverload, double moved) {}

    private final List<Client> clients;
    private final double peak;
    private final Random random;

    /** The longest time that a map took. */
    private long slowestNanos;

    SimulatedDay(int networks, long seed) {
        random = new Random(seed);
        clients = clients(networks);
        peak = IntStream.range(0, STEPS)
                .mapToDouble(step -> clients.stream()
                        .mapToDouble(client -> client.demand(step))
                        .sum())
                .max()
                .orElseThrow();
    }

    private List<Client> clients(int networks) {
        double[][][] detours = new double[CITIES.size()][PROVIDERS][PLACES.size()];
        for (double[][] city : detours) {
            for (double[] provider : city) {
                Arrays.setAll(
                        provider,
                        _ -> random.nextInt(7) == 0 ? 40 + 120 * random.nextDouble() : 10 * random.nextDouble());
            }
        }
        var all = new ArrayList<Client>(networks);
        for (int i = 0; i < networks; i++) {
            double drawn = random.nextDouble();
            int city = 0;
            while (city + 1 < CITIES.size() && drawn >= CITIES.get(city).share()) {
                drawn -= CITIES.get(city++).share();
            }
            all.add(client(i, CITIES.get(city), detours[city][random.nextInt(PROVIDERS)]));
        }
        return all;
    }

    private Client client(int index, City city, double[] detours) {
        double latitude = city.latitude() + 3 * random.nextGaussian();
        double longitude = city.longitude() + 3 * random.nextGaussian();
        double lastMile = 3 + 25 * random.nextDouble();
        double[] kilometres = PLACES.stream()
                .mapToDouble(place -> kilometres(latitude, longitude, place.latitude(), place.longitude()))
                .toArray();
        double[] millis = new double[kilometres.length];
        // Light in fibre takes 1 ms for 100 km and back; cables are half as long again as the way.
        Arrays.setAll(millis, site -> 1.5 * kilometres[site] / 100 + lastMile + detours[site]);
        double size = Math.min(50, 1 / Math.sqrt(random.nextDouble()));
        return new Client(new IpPrefix(new IpAddress.V4((index + 0x10000) << 8), 24), city, size, millis, kilometres);
    }

    private static double kilometres(double latitude1, double longitude1, double latitude2, double longitude2) {
        double a = Math.toRadians(latitude1);
        double b = Math.toRadians(latitude2);
        double cosine = Math.sin(a) * Math.sin(b)
                + Math.cos(a) * Math.cos(b) * Math.cos(Math.toRadians(longitude1 - longitude2));
        return 6371 * Math.acos(Math.clamp(cosine, -1, 1));
    }

    /** What came of each way. */
    record Outcomes(Outcome roundRobin, Outcome nearestByGeography, Outcome nearestByRoundTrip, Outcome map) {}

    Outcomes outcomes() {
        return new Outcomes(
                outcome(this::roundRobin),
                outcome((_, up) -> nearest(up, /* byDistance= */ true)),
                outcome((_, up) -> nearest(up, /* byDistance= */ false)),
                outcome(new Maps()::shares));
    }

    private double[][] roundRobin(int step, boolean[] up) {
        int count = (int) IntStream.range(0, up.length).filter(site -> up[site]).count();
        double[][] shares = new double[clients.size()][up.length];
        for (double[] share : shares) {
            Arrays.setAll(share, site -> up[site] ? 1.0 / count : 0);
        }
        return shares;
    }

    private double[][] nearest(boolean[] up, boolean byDistance) {
        double[][] shares = new double[clients.size()][up.length];
        for (int i = 0; i < shares.length; i++) {
            Client client = clients.get(i);
            double[] far = byDistance ? client.kilometres : client.millis;
            int nearest = IntStream.range(0, up.length)
                    .filter(site -> up[site])
                    .boxed()
                    .min(Comparator.comparingDouble(site -> far[site]))
                    .orElseThrow();
            shares[i][nearest] = 1;
        }
        return shares;
    }

    /** Makes a map of what was measured in the step before. */
    private final class Maps {
        private final List<double[]> measured =
                clients.stream().map(client -> measured(client.millis)).toList();

        private Map<IpPrefix, String> homes = Map.of();

        double[][] shares(int step, boolean[] up) {
            var sites = new ArrayList<MapProblem.Site>();
            for (int site = 0; site < up.length; site++) {
                Place place = PLACES.get(site);
                var state = up[site] ? MapProblem.State.UP : MapProblem.State.DOWN;
                sites.add(new MapProblem.Site(place.name(), place.capacity() * peak, 0, state));
            }
            List<MapProblem.Network> networks = IntStream.range(0, clients.size())
                    .mapToObj(i -> new MapProblem.Network(
                            clients.get(i).prefix, clients.get(i).demand(Math.max(0, step - 1)), measured.get(i)))
                    .toList();
            long start = System.nanoTime();
            MapPlan plan = MapSolver.solve(new MapProblem(sites, networks, homes, MapGoals.DEFAULT));
            slowestNanos = Math.max(slowestNanos, System.nanoTime() - start);
            homes = plan.homes();
            double[][] shares = new double[clients.size()][up.length];
            for (int i = 0; i < shares.length; i++) {
                String home = homes.get(clients.get(i).prefix);
                for (int site = 0; site < up.length; site++) {
                    shares[i][site] = PLACES.get(site).name().equals(home) ? 1 : 0;
                }
            }
            return shares;
        }

        private double[] measured(double[] millis) {
            return Arrays.stream(millis)
                    .map(value -> value * (0.9 + 0.2 * random.nextDouble()))
                    .toArray();
        }
    }

    private Outcome outcome(Steering steering) {
        double[] histogram = new double[1_000];
        double all = 0;
        double latency = 0;
        double over = 0;
        double worst = 0;
        double moved = 0;
        double[][] before = new double[0][];
        for (int step = 0; step < STEPS; step++) {
            boolean[] up = new boolean[PLACES.size()];
            for (int site = 0; site < up.length; site++) {
                up[site] = !PLACES.get(site).name().equals(LOST) || step < LOST_FROM || step >= LOST_UNTIL;
            }
            double[][] shares = steering.shares(step, up);
            double[] loads = new double[up.length];
            double demandNow = 0;
            for (int i = 0; i < shares.length; i++) {
                Client client = clients.get(i);
                double demand = client.demand(step);
                demandNow += demand;
                for (int site = 0; site < up.length; site++) {
                    double part = demand * shares[i][site];
                    loads[site] += part;
                    latency += part * client.millis[site];
                    histogram[Math.min(histogram.length - 1, (int) client.millis[site])] += part;
                    moved += before.length == 0 ? 0 : Math.abs(part - demand * before[i][site]) / 2;
                }
            }
            double overNow = 0;
            for (int site = 0; site < up.length; site++) {
                overNow += Math.max(0, loads[site] - PLACES.get(site).capacity() * peak);
            }
            all += demandNow;
            over += overNow;
            worst = Math.max(worst, overNow / demandNow);
            before = shares;
        }
        return new Outcome(latency / all, quantile(histogram, 0.95 * all), over / all, worst, moved * STEPS / all);
    }

    private static double quantile(double[] histogram, double demand) {
        int millis = 0;
        double below = histogram[0];
        while (below < demand) {
            below += histogram[++millis];
        }
        return millis;
    }

    /** {@code day [NETWORKS [SEED]]}. */
    public static void main(String[] arguments) {
        int networks = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 5_000;
        long seed = arguments.length > 1 ? Long.parseLong(arguments[1]) : 1;
        var day = new SimulatedDay(networks, seed);
        System.out.printf("%d networks, seed %d%n%n", networks, seed);
        System.out.printf(
                "%-22s %9s %8s %9s %11s %12s%n", "", "mean ms", "p95 ms", "overload", "at worst", "moved a day");
        Outcomes outcomes = day.outcomes();
        print("round robin", outcomes.roundRobin());
        print("nearest by geography", outcomes.nearestByGeography());
        print("nearest by round trip", outcomes.nearestByRoundTrip());
        print("map", outcomes.map());
        System.out.printf(Locale.ROOT, "%nslowest map: %d ms%n", day.slowestNanos / 1_000_000);
    }

    private static void print(String name, Outcome outcome) {
        System.out.printf(
                Locale.ROOT,
                "%-22s %9.1f %8.0f %8.2f%% %10.2f%% %11.2fx%n",
                name,
                outcome.meanMillis(),
                outcome.p95Millis(),
                100 * outcome.overload(),
                100 * outcome.worstOverload(),
                outcome.moved());
    }
}
