package io.headgate.pgwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.pgwire.HibernateEntities.Ferry;
import io.headgate.pgwire.HibernateEntities.LicensedPilot;
import io.headgate.pgwire.HibernateEntities.Pilot;
import io.headgate.pgwire.HibernateEntities.Rig;
import io.headgate.pgwire.HibernateEntities.Vessel;
import io.headgate.pgwire.HibernateEntities.Voyage;
import jakarta.persistence.LockModeType;
import jakarta.persistence.OptimisticLockException;
import java.io.IOException;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.hibernate.exception.ConstraintViolationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests Hibernate ORM, which detects its PostgreSQL dialect by itself. */
@Tag("exhaustive")
final class HibernateTest {
    private final ScratchDatabase database;

    HibernateTest() throws IOException, SQLException {
        database = ScratchDatabase.create();
    }

    @AfterEach
    void dropDatabase() throws SQLException {
        database.close();
    }

    private SessionFactory open(String schemaAction, Class<?> pilot) {
        return new Configuration()
                .addAnnotatedClasses(Vessel.class, Ferry.class, Voyage.class, pilot)
                .setProperty("hibernate.connection.url", database.jdbcUrl())
                .setProperty("hibernate.hbm2ddl.auto", schemaAction)
                .setProperty("hibernate.hbm2ddl.halt_on_error", true)
                .setProperty("hibernate.jdbc.batch_size", 20)
                .buildSessionFactory();
    }

    private SessionFactory openWithFleet() {
        SessionFactory factory = open("create", Pilot.class);
        factory.inTransaction(session -> {
            var ferry = new Ferry();
            ferry.seats = 120;
            ferry.rig = Rig.KETCH;
            persist(session, ferry, "Fjord", 3);
            persist(session, new Vessel(), "Ünion", 2);
            persist(session, new Vessel(), "Wren", 0);
        });
        return factory;
    }

    private static void persist(Session session, Vessel vessel, String name, int voyages) {
        vessel.name = name;
        vessel.tons = new BigDecimal("10.25").multiply(BigDecimal.valueOf(voyages));
        vessel.owners.addAll(List.of("Ada", name + " Ltd"));
        for (int i = 1; i <= voyages; i++) {
            var voyage = new Voyage();
            voyage.vessel = vessel;
            voyage.departure = Instant.parse("2024-0" + i + "-15T12:00:00.123456Z");
            voyage.miles = 100.5 * i;
            voyage.isCompleted = i < voyages;
            vessel.voyages.add(voyage);
        }
        session.persist(vessel);
    }

    private static Vessel named(Session session, String name) {
        return session.createSelectionQuery("from Vessel where name = :name", Vessel.class)
                .setParameter("name", name)
                .getSingleResult();
    }

    private static List<String> rows(Session session, String hql) {
        return session.createSelectionQuery(hql, Object[].class).getResultList().stream()
                .map(Arrays::toString)
                .toList();
    }

    @Test
    void createsUpdatesValidatesAndDropsTheSchema() throws SQLException {
        openWithFleet().close();
        open("validate", Pilot.class).close();
        assertThatThrownBy(() -> open("validate", LicensedPilot.class)).hasMessageContaining("missing column");

        open("update", LicensedPilot.class).close();
        open("update", LicensedPilot.class).close();
        open("validate", LicensedPilot.class).close();
        assertThat(database.column("select contype from pg_constraint where conrelid = 'pilot'::regclass order by 1"))
                .containsExactly("f", "p", "u");
        assertThat(database.column("select count(*) from vessel")).containsExactly("3");

        open("create-drop", LicensedPilot.class).close();
        assertThat(database.column("select tablename from pg_tables where schemaname = 'public'"))
                .isEmpty();
    }

    @Test
    void readsBackEveryColumn() {
        try (SessionFactory factory = openWithFleet()) {
            factory.inTransaction(session -> {
                Vessel vessel = named(session, "Ünion");
                assertThat(vessel)
                        .usingRecursiveComparison()
                        .comparingOnlyFields(
                                "rig", "launched", "noonSight", "registration", "flag", "callSigns", "equipment")
                        .isEqualTo(new Vessel());
                assertThat(vessel.tons).isEqualTo(new BigDecimal("20.50"));
                assertThat(vessel.owners).containsExactlyInAnyOrder("Ada", "Ünion Ltd");
                assertThat(vessel.voyages)
                        .extracting(voyage -> voyage.departure + " " + voyage.atSea)
                        .containsExactlyInAnyOrder(
                                "2024-01-15T12:00:00.123456Z PT30H", "2024-02-15T12:00:00.123456Z PT30H");
                assertThat(named(session, "Fjord")).isInstanceOf(Ferry.class);
            });
        }
    }

    @Test
    void answersQueries() {
        try (SessionFactory factory = openWithFleet();
                Session session = factory.openSession()) {
            assertThat(rows(session, """
                    select s.name, count(v), sum(v.miles), count(v) filter (where v.isCompleted)
                    from Vessel s left join s.voyages v group by s.name order by 2 desc"""))
                    .containsExactly("[Fjord, 3, 603.0, 2]", "[Ünion, 2, 301.5, 1]", "[Wren, 0, null, 0]");
            String functions = """
                    select upper(name), size(voyages), year(launched), launched + 2 month,
                        format(launched as 'dd.MM.yyyy')
                    from Vessel
                    where name ilike 'f%' and 'Ada' member of owners and array_contains(callSigns, 'LA 1')""";
            assertThat(rows(session, functions)).containsExactly("[FJORD, 3, 1999, 2000-02-29, 31.12.1999]");
            String windows = """
                    select v.vessel.name, rank() over (order by v.miles desc),
                        (max(v.departure) over () - v.departure) by day
                    from Voyage v
                    where v.miles > all (select miles from Voyage where vessel.rig = SLOOP and isCompleted)
                    order by 2, 1 limit 2 offset 1""";
            assertThat(rows(session, windows)).containsExactly("[Fjord, 2, 29]", "[Ünion, 2, 29]");
            String aggregates = """
                    with heavy as (select name as name, tons as tons from Vessel where tons > 0)
                    select listagg(h.name, '+') within group (order by h.tons), avg(h.tons) from heavy h""";
            assertThat(rows(session, aggregates)).containsExactly("[Ünion+Fjord, 25.625]");
            assertThat(session.createSelectionQuery(
                                    "from Vessel s join fetch s.voyages where type(s) in (Ferry)", Vessel.class)
                            .getSingleResult()
                            .voyages)
                    .hasSize(3);
        }
    }

    @Test
    void changesRowsInBulk() {
        try (SessionFactory factory = openWithFleet()) {
            factory.inTransaction(session -> {
                assertThat(session.createMutationQuery("update Ferry set seats = seats + 1, tons = tons * 2")
                                .executeUpdate())
                        .isEqualTo(1);
                assertThat(session.createMutationQuery("delete from Voyage where vessel.name = 'Ünion'")
                                .executeUpdate())
                        .isEqualTo(2);
                assertThat(session.createMutationQuery("delete from Vessel where voyages is empty")
                                .executeUpdate())
                        .isEqualTo(2);
                for (String name : List.of("Kim", "Lee")) {
                    session.createMutationQuery("insert into Pilot (id, name) values (7, :name)"
                                    + " on conflict (id) do update set name = excluded.name")
                            .setParameter("name", name)
                            .executeUpdate();
                }
                assertThat(rows(session, "select f.seats, f.tons, p.name from Ferry f, Pilot p"))
                        .containsExactly("[121, 61.50, Lee]");
            });
        }
    }

    @Test
    void reportsStaleVersionsAndViolatedConstraints() {
        try (SessionFactory factory = openWithFleet()) {
            Vessel stale = factory.fromTransaction(session -> named(session, "Wren"));
            factory.inTransaction(session ->
                    Objects.requireNonNull(session.find(Vessel.class, stale.id, LockModeType.PESSIMISTIC_WRITE)).tons =
                            BigDecimal.ONE);

            assertThatThrownBy(() -> factory.inTransaction(session -> session.merge(stale)))
                    .isInstanceOf(OptimisticLockException.class);
            assertThatThrownBy(() -> factory.inTransaction(session -> persist(session, new Vessel(), "Wren", 0)))
                    .isInstanceOfSatisfying(
                            ConstraintViolationException.class,
                            e -> assertThat(e.getConstraintName()).isEqualTo("vessel_name_key"));
        }
    }
}
