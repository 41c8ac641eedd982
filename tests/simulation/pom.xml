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
  <artifactId>headgate-server-simulation</artifactId>
  <name>Headgate: many nodes under simulation</name>

  <properties>
    <!-- What a simulated crash ends is a thread that waits for ever, and has to go with the garbage. -->
    <argLine>-Djdk.trackAllThreads=false</argLine>
  </properties>

  <!-- Tests only, in a module of their own: what ./headgate builds does not depend on other modules' tests. -->
  <dependencies>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-server</artifactId><scope>test</scope></dependency>
    <!-- Only for the order: the system tests start many processes, and need the machine to themselves. -->
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-tests</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-replica</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-certificates</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-property</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-simulation</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
