import static org.quartz.JobBuilder.newJob;
import static org.quartz.SimpleScheduleBuilder.simpleSchedule;
import static org.quartz.TriggerBuilder.newTrigger;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import org.quartz.DisallowConcurrentExecution;
import org.quartz.Job;
import org.quartz.JobExecutionContext;
import org.quartz.JobExecutionException;
import org.quartz.PersistJobDataAfterExecution;
import org.quartz.Scheduler;
import org.quartz.SchedulerException;
import org.quartz.core.QuartzScheduler;
import org.quartz.impl.StdSchedulerFactory;

/**
 * One scheduler of a Quartz cluster, which {@code QuartzClusterTest} runs with the counterpart {@code quartz}.
 *
 * <p>{@code migrate URL} creates the tables and a shared job. {@code run URL NAME RUNS} starts a scheduler. When it
 * reads a line, it adds that many triggers for the shared job, and an exclusive job with that many runs. It shuts down
 * at the end of its input. Jobs record their runs in {@code firings}, which has no key that could hide a duplicate.
 */
public final class ClusteredScheduler {
    private static final String SCHEMA = "/org/quartz/impl/jdbcjobstore/tables_postgres.sql";
    private static final String URL = "url";
    private static final String COUNT = "count";

    private static final String PARALLEL = "parallel";

    /** A job whose runs may overlap. */
    public static final class Parallel implements Job {
        @Override
        public void execute(JobExecutionContext context) throws JobExecutionException {
            record(context, 0);
        }
    }

    /** A job that counts its runs in its data. Two runs that overlap would record the same count. */
    @DisallowConcurrentExecution
    @PersistJobDataAfterExecution
    public static final class Exclusive implements Job {
        @Override
        public void execute(JobExecutionContext context) throws JobExecutionException {
            var data = context.getJobDetail().getJobDataMap();
            int count = data.getInt(COUNT) + 1;
            record(context, count);
            data.put(COUNT, count);
        }
    }

    public static void main(String[] arguments) throws Exception {
        switch (arguments[0]) {
            case "--version" ->
                System.out.println(QuartzScheduler.getVersionMajor() + "." + QuartzScheduler.getVersionMinor() + "."
                        + QuartzScheduler.getVersionIteration());
            case "migrate" -> migrate(arguments[1]);
            case "run" -> run(arguments[1], arguments[2], Integer.parseInt(arguments[3]));
            default -> throw new IllegalArgumentException(arguments[0] + " (expected: migrate, run or --version)");
        }
    }

    private static void migrate(String url) throws Exception {
        try (InputStream schema = Scheduler.class.getResourceAsStream(SCHEMA);
                Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(new String(schema.readAllBytes(), StandardCharsets.UTF_8));
            statement.execute("create table firings (job text, trigger_name text, scheduler text, count int)");
        }
        Scheduler scheduler = new StdSchedulerFactory(settings(url, "migration")).getScheduler();
        try {
            scheduler.addJob(
                    newJob(Parallel.class).withIdentity(PARALLEL).storeDurably().build(), /* replace= */ false);
        } finally {
            scheduler.shutdown();
        }
    }

    private static void run(String url, String name, int runs) throws Exception {
        Scheduler scheduler = new StdSchedulerFactory(settings(url, name)).getScheduler();
        try {
            scheduler.getContext().put(URL, url);
            scheduler.start();
            System.out.println("started");
            IO.readln();
            scheduleExclusive(scheduler, name, runs);
            for (int trigger = 0; trigger < runs; trigger++) {
                scheduler.scheduleJob(newTrigger()
                        .withIdentity(name + "-" + trigger)
                        .forJob(PARALLEL)
                        .build());
            }
            System.out.println("scheduled");
            IO.readln();
        } finally {
            scheduler.shutdown(/* waitForJobsToComplete= */ true);
        }
    }

    /**
     * Adds a job whose runs are all due at once, so that both schedulers compete for them. It has a single trigger.
     * With several, Quartz lets runs overlap on PostgreSQL too.
     */
    private static void scheduleExclusive(Scheduler scheduler, String name, int runs) throws SchedulerException {
        scheduler.scheduleJob(
                newJob(Exclusive.class)
                        .withIdentity("exclusive-" + name)
                        .usingJobData(COUNT, 0)
                        .build(),
                newTrigger()
                        .withSchedule(simpleSchedule()
                                .withIntervalInMilliseconds(1)
                                .withRepeatCount(runs - 1)
                                .withMisfireHandlingInstructionIgnoreMisfires())
                        .build());
    }

    private static Properties settings(String url, String name) {
        var settings = new Properties();
        settings.setProperty("org.quartz.scheduler.instanceName", "cluster");
        settings.setProperty("org.quartz.scheduler.instanceId", name);
        settings.setProperty("org.quartz.scheduler.idleWaitTime", "1000");
        settings.setProperty("org.quartz.threadPool.threadCount", "4");
        settings.setProperty("org.quartz.jobStore.class", "org.quartz.impl.jdbcjobstore.JobStoreTX");
        settings.setProperty(
                "org.quartz.jobStore.driverDelegateClass", "org.quartz.impl.jdbcjobstore.PostgreSQLDelegate");
        settings.setProperty("org.quartz.jobStore.isClustered", "true");
        settings.setProperty("org.quartz.jobStore.acquireTriggersWithinLock", "true");
        // Long enough that a busy machine does not make one scheduler declare the other dead.
        settings.setProperty("org.quartz.jobStore.clusterCheckinInterval", "60000");
        settings.setProperty("org.quartz.jobStore.dataSource", "main");
        settings.setProperty("org.quartz.dataSource.main.provider", "hikaricp");
        settings.setProperty("org.quartz.dataSource.main.driver", "org.postgresql.Driver");
        settings.setProperty("org.quartz.dataSource.main.URL", url);
        return settings;
    }

    private static void record(JobExecutionContext context, int count) throws JobExecutionException {
        Scheduler scheduler = context.getScheduler();
        try (Connection connection =
                        DriverManager.getConnection(scheduler.getContext().getString(URL));
                PreparedStatement insert = connection.prepareStatement("insert into firings values (?, ?, ?, ?)")) {
            insert.setString(1, context.getJobDetail().getKey().getName());
            insert.setString(2, context.getTrigger().getKey().getName());
            insert.setString(3, scheduler.getSchedulerInstanceId());
            insert.setInt(4, count);
            insert.executeUpdate();
        } catch (SQLException | SchedulerException failed) {
            throw new JobExecutionException(failed);
        }
    }
}
