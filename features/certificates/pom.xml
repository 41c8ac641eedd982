<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.headgate</groupId>
    <artifactId>headgate</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>headgate-certificates</artifactId>
  <name>Headgate: automatic certificates</name>

  <dependencies>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-admin</artifactId></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-component</artifactId></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-dns</artifactId></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-base</artifactId></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-configuration</artifactId></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-fleet</artifactId></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-pki</artifactId></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-api-client</artifactId></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-subprocess</artifactId></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-proxy</artifactId></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-store</artifactId></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-telemetry</artifactId></dependency>
    <dependency><groupId>org.shredzone.acme4j</groupId><artifactId>acme4j-client</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-property</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The fleet's simulation uses MemoryStorage and PolledCertificates. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions><execution><goals><goal>test-jar</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
