<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>holdfast-redis</artifactId>
  <description>The participant's fence in Redis, and amounts behind it</description>
  <properties><maven.compiler.release>${sdk.release}</maven.compiler.release></properties>
  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-client</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-files</artifactId></dependency>
    <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId></dependency>
  </dependencies>
  <profiles>
    <profile>
      <!-- Off in -Dlibraries, which installs this module without those that its tests need. -->
      <id>tests</id>
      <activation><property><name>!libraries</name></property></activation>
      <dependencies>
        <!-- For its servers and the vectors, which need none of what the rest of that module drags in. -->
        <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-testkit</artifactId><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
        <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-components</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>${slf4j.version}</version><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
