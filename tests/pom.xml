<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.headgate</groupId>
    <artifactId>headgate</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>headgate-tests</artifactId>
  <name>Headgate: system tests</name>

  <properties>
    <tests.at-a-time>3</tests.at-a-time>
  </properties>

  <dependencies>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-property</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-history</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-simulation</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-testkit</artifactId><scope>test</scope></dependency>
    <!-- Judges what the admin API says of itself. -->
    <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><scope>test</scope></dependency>
    <!-- Verify what subscribers receive. -->
    <dependency><groupId>com.standardwebhooks</groupId><artifactId>standardwebhooks</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cloudevents</groupId><artifactId>cloudevents-http-basic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.cloudevents</groupId><artifactId>cloudevents-json-jackson</artifactId><scope>test</scope></dependency>
    <!-- The client, the backend and the decoder around Headgate's spans. -->
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-otlp</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-sender-okhttp</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-exporter-sender-jdk</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.opentelemetry.proto</groupId><artifactId>opentelemetry-proto</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <profiles>
    <!-- Fixtures of other modules' tests. A build without tests, such as the launcher's, does not have these jars. -->
    <profile>
      <id>tested</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.headgate</groupId><artifactId>headgate-failover</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.headgate</groupId><artifactId>headgate-kubernetes</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <!-- The test libraries that the programs of ./test-program use. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>test-lib</id>
                <phase>package</phase>
                <goals><goal>copy-dependencies</goal></goals>
                <configuration>
                  <includeGroupIds>com.standardwebhooks,io.cloudevents,com.fasterxml.jackson.core</includeGroupIds>
                  <stripVersion>true</stripVersion>
                  <outputDirectory>${project.build.directory}/test-lib</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
