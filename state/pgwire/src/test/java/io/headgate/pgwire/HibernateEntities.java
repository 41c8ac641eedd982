package io.headgate.pgwire;

import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.FetchType;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Index;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

/** The mapped classes of {@link HibernateTest}, with the common kinds of keys, columns and associations. */
final class HibernateEntities {
    private HibernateEntities() {}

    enum Rig {
        KETCH,
        SLOOP
    }

    @Entity(name = "Vessel")
    @Table(name = "vessel", indexes = @Index(name = "vessel_by_launch", columnList = "launched"))
    @Inheritance(strategy = InheritanceType.JOINED)
    static class Vessel {
        @Id
        @GeneratedValue
        long id;

        @Version
        int version;

        @Column(nullable = false, unique = true, length = 40)
        String name = "";

        @Column(precision = 9, scale = 2)
        BigDecimal tons = BigDecimal.ZERO;

        @Enumerated(EnumType.STRING)
        Rig rig = Rig.SLOOP;

        LocalDate launched = LocalDate.of(1999, 12, 31);
        LocalTime noonSight = LocalTime.of(12, 4, 30);
        UUID registration = new UUID(1, 2);
        byte[] flag = {0, -1};
        List<String> callSigns = List.of("LA 1", "\"quoted\"");

        @JdbcTypeCode(SqlTypes.JSON)
        String equipment = "{\"radar\": true}";

        @ElementCollection
        Set<String> owners = new HashSet<>();

        @OneToMany(mappedBy = "vessel", cascade = CascadeType.ALL)
        List<Voyage> voyages = new ArrayList<>();
    }

    @Entity(name = "Ferry")
    static class Ferry extends Vessel {
        int seats;
    }

    @Entity(name = "Voyage")
    static class Voyage {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        long id;

        @ManyToOne(fetch = FetchType.LAZY, optional = false)
        @Nullable
        Vessel vessel;

        Instant departure = Instant.EPOCH;
        Duration atSea = Duration.ofHours(30);
        double miles;
        boolean isCompleted;
    }

    @Entity(name = "Pilot")
    static class Pilot {
        @Id
        @GeneratedValue
        long id;

        @Column(length = 20)
        String name = "";
    }

    /** A later version of {@link Pilot}, with a wider column, a unique column and a foreign key. */
    @Entity(name = "Pilot")
    static class LicensedPilot {
        @Id
        @GeneratedValue
        long id;

        @Column(length = 60)
        String name = "";

        @Column(unique = true)
        @Nullable
        String licence;

        @ManyToOne
        @Nullable
        Vessel aboard;
    }
}
