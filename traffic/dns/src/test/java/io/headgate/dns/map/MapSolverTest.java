package io.headgate.dns.map;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;

import io.headgate.dns.map.MapProblem.Network;
import io.headgate.dns.map.MapProblem.Site;
import io.headgate.dns.map.MapProblem.State;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.IpPrefix;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MapSolverTest {
    private static final MapGoals AT_ONCE = new MapGoals(0.8, 5, 1);

    private static IpPrefix prefix(int index) {
        return new IpPrefix(new IpAddress.V4(10 << 24 | index << 8), 24);
    }

    private static List<Site> sites(TestCase tc) {
        var sites = new ArrayList<Site>();
        int count = tc.draw(integers(1, 4), "sites");
        for (int site = 0; site < count; site++) {
            sites.add(new Site(
                    "s" + site,
                    tc.draw(integers(1, 100), "capacity"),
                    tc.draw(integers(0, 20), "other load"),
                    tc.draw(sampledFrom(State.values()), "state")));
        }
        return sites;
    }

    private static MapProblem problem(TestCase tc) {
        List<Site> sites = sites(tc);
        var networks = new ArrayList<Network>();
        var before = new HashMap<IpPrefix, String>();
        int count = tc.draw(integers(0, 12), "networks");
        for (int index = 0; index < count; index++) {
            double[] millis = new double[sites.size()];
            for (int site = 0; site < millis.length; site++) {
                int drawn = tc.draw(integers(-1, 200), "ms");
                millis[site] = drawn < 0 ? Double.NaN : drawn;
            }
            networks.add(new Network(prefix(index), tc.draw(integers(1, 30), "demand"), millis));
            int old = tc.draw(integers(-1, sites.size()), "before");
            if (old >= 0) {
                before.put(prefix(index), "s" + old);
            }
        }
        var goals = new MapGoals(
                0.8, tc.draw(integers(0, 20), "price"), tc.draw(sampledFrom(0.05, 0.0, 0.5, 1.0), "share"));
        return new MapProblem(sites, networks, before, goals);
    }

    private static boolean isUp(MapProblem problem, String site) {
        return problem.sites().stream().anyMatch(known -> known.name().equals(site) && known.state() == State.UP);
    }

    @HegelTest(testCases = 1_000)
    void everyNetworkHasSitesThatAreUp(TestCase tc) {
        MapProblem problem = problem(tc);
        MapPlan plan = MapSolver.solve(problem);
        long up = problem.sites().stream()
                .filter(site -> site.state() == State.UP)
                .count();
        assertThat(plan.entries()).hasSize(problem.networks().size());
        assertThat(plan.entries()).isSortedAccordingTo((a, b) -> a.network().compareTo(b.network()));
        for (MapPlan.Entry entry : plan.entries()) {
            assertThat(entry.sites()).hasSize((int) Math.min(2, up)).doesNotHaveDuplicates();
            assertThat(entry.sites()).allMatch(site -> isUp(problem, site));
            assertThat(entry.reason()).isNotEmpty();
        }
        double load = plan.sites().stream().mapToDouble(MapPlan.SiteLoad::load).sum();
        double other = problem.sites().stream().mapToDouble(Site::otherLoad).sum();
        double demand = problem.networks().stream().mapToDouble(Network::demand).sum();
        assertThat(load).isEqualTo(other + (up == 0 ? 0 : demand), within(1e-6));
    }

    @HegelTest(testCases = 500)
    void theOrderOfTheNetworksDoesNotMatter(TestCase tc) {
        MapProblem problem = problem(tc);
        var shuffled = new ArrayList<>(problem.networks());
        Collections.shuffle(shuffled, new Random(tc.draw(integers(), "order")));
        assertThat(MapSolver.solve(new MapProblem(problem.sites(), shuffled, problem.before(), problem.goals())))
                .isEqualTo(MapSolver.solve(problem));
    }

    @HegelTest(testCases = 500)
    void onlyNeedMovesMoreThanOneMapMay(TestCase tc) {
        MapProblem problem = problem(tc);
        MapPlan plan = MapSolver.solve(problem);
        double demand = problem.networks().stream().mapToDouble(Network::demand).sum();
        double largest =
                problem.networks().stream().mapToDouble(Network::demand).max().orElse(0);
        boolean needed = false;
        for (Site site : problem.sites()) {
            double before = site.otherLoad()
                    + problem.networks().stream()
                            .filter(network ->
                                    site.name().equals(problem.before().get(network.prefix())))
                            .mapToDouble(Network::demand)
                            .sum();
            needed |= site.state() != State.UP || before > site.capacity();
        }
        boolean isNew = problem.before().size() < problem.networks().size()
                || problem.before().containsValue("s" + problem.sites().size());
        if (!needed && !isNew) {
            double share = problem.goals().maxMovedShare();
            assertThat(plan.movedDemand())
                    .isLessThanOrEqualTo(share == 0 ? 0 : Math.max(largest, share * demand) + 1e-9);
        }
        if (tc.draw(booleans(), "moving is dear")) {
            var dear = new MapGoals(1, 1_000, 1);
            if (!needed && !isNew) {
                assertThat(MapSolver.solve(new MapProblem(problem.sites(), problem.networks(), problem.before(), dear))
                                .movedDemand())
                        .isZero();
            }
        }
    }

    /** Sites of the size of a region, networks of the size of a provider's: what maps are made for. */
    private static MapProblem world(Random random, int networks, MapGoals goals) {
        int sites = 3 + random.nextInt(4);
        var clients = new ArrayList<Network>();
        double demand = 0;
        for (int index = 0; index < networks; index++) {
            double size = Math.min(20, 1 / Math.sqrt(random.nextDouble()));
            demand += size;
            clients.add(new Network(
                    prefix(index), size, random.doubles(sites, 5, 200).toArray()));
        }
        var places = new ArrayList<Site>();
        for (int site = 0; site < sites; site++) {
            places.add(new Site("s" + site, demand * 1.8 / sites, 0, State.UP));
        }
        return new MapProblem(places, clients, Map.of(), goals);
    }

    @Test
    void aLostSiteIsBorneByTheSecondSites() {
        var random = new Random(3);
        for (int round = 0; round < 30; round++) {
            MapProblem problem = world(random, 500, AT_ONCE);
            MapPlan plan = MapSolver.solve(problem);
            for (MapPlan.SiteLoad site : plan.sites()) {
                assertThat(site.share()).isLessThanOrEqualTo(0.8 + 1e-9);
            }
            for (Site lost : problem.sites()) {
                var loads = new HashMap<String, Double>();
                for (MapPlan.Entry entry : plan.entries()) {
                    String first = entry.sites().getFirst();
                    String serving = first.equals(lost.name()) ? entry.sites().getLast() : first;
                    loads.merge(serving, entry.demand(), Double::sum);
                }
                boolean borne = plan.sites().stream()
                        .filter(site -> site.site().equals(lost))
                        .allMatch(site -> site.unborneIfLost() == 0);
                assertThat(borne).isEqualTo(problem.sites().size() > 2);
                for (Site site : problem.sites()) {
                    assertThat(loads.getOrDefault(site.name(), 0.0))
                            .as("%s when %s is lost", site.name(), lost.name())
                            .isLessThanOrEqualTo(site.capacity() * (1 + 1e-9));
                }
            }
        }
    }

    @Test
    void aMapThatNothingChangesSettles() {
        var random = new Random(5);
        for (int round = 0; round < 20; round++) {
            MapProblem problem = world(random, 300, MapGoals.DEFAULT);
            var before = new HashMap<IpPrefix, String>();
            problem.networks().forEach(network -> before.put(network.prefix(), "s" + random.nextInt(3)));
            problem = new MapProblem(problem.sites(), problem.networks(), before, problem.goals());
            int maps = 0;
            double moved = Double.POSITIVE_INFINITY;
            while (moved > 0) {
                MapPlan plan = MapSolver.solve(problem);
                moved = plan.movedDemand();
                problem = new MapProblem(problem.sites(), problem.networks(), plan.homes(), problem.goals());
                assertThat(++maps).as("maps").isLessThan(60);
            }
        }
    }

    @Test
    void reasonsCanBeRead() {
        var sites = List.of(
                new Site("east", 100, 0, State.UP),
                new Site("west", 100, 0, State.UP),
                new Site("north", 9, 0, State.DOWN));
        var networks = List.of(
                new Network(prefix(1), 70, 10, 60, 90),
                new Network(prefix(2), 60, 20, 32, 15),
                new Network(prefix(3), 1, 33, 30, 90),
                new Network(prefix(4), 1, Double.NaN, 70, 90));
        MapPlan plan = MapSolver.solve(new MapProblem(
                sites, networks, Map.of(prefix(1), "east", prefix(2), "east", prefix(3), "east"), AT_ONCE));
        assertThat(plan.entries())
                .extracting(MapPlan.Entry::reason)
                .containsExactly(
                        "nearest, 10 ms",
                        "north is nearer by 17 ms but down; east is nearer by 12 ms but at 71%",
                        "west is nearer by 3.0 ms but the gain is too small",
                        "nearest, 70 ms");
        assertThat(plan.movedDemand()).isEqualTo(60);
        assertThat(plan.sites()).extracting(MapPlan.SiteLoad::unborneIfLost).containsExactly(32.0, 32.0, 0.0);
    }

    @Test
    void whatIsNoProblemIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Site("east", 0, 0, State.UP))
                .withMessage("capacity of east: 0.0 (expected: above 0)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Network(prefix(1), Double.NaN, 1))
                .withMessage("demand of 10.0.1.0/24: NaN (expected: above 0)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new MapGoals(1.2, 5, 1))
                .withMessage("headroom: 1.2 (expected: 0.1..1.0)");
        var east = new Site("east", 1, 0, State.UP);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new MapProblem(List.of(east, east), List.of(), Map.of(), MapGoals.DEFAULT))
                .withMessage("sites: east twice (expected: each once)");
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        new MapProblem(List.of(east), List.of(new Network(prefix(1), 1)), Map.of(), MapGoals.DEFAULT))
                .withMessage("round trips of 10.0.1.0/24: 0 (expected: one for each of 1 sites)");
    }
}
