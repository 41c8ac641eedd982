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
  <artifactId>headgate-release</artifactId>
  <name>Headgate: packages to install</name>

  <!-- ./headgate package runs this from source; Maven compiles it for its checks and its tests, which install what was built before. -->
  <dependencies>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-server</artifactId></dependency>
    <!-- Only for the order: the system tests start many processes, and need the machine to themselves. -->
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-tests</artifactId><scope>test</scope></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId></dependency>
    <dependency><groupId>io.headgate</groupId><artifactId>headgate-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
