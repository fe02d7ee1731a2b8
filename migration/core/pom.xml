<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>holdfast-migration</artifactId>
  <description>The settings, journal access and HTTP server that the migration proxy and controller share</description>
  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-router</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-etcd</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-auth</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-protocol</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-files</artifactId></dependency>
    <dependency><groupId>com.linecorp.armeria</groupId><artifactId>armeria</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.mariadb.jdbc</groupId><artifactId>mariadb-java-client</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-testkit</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
  </dependencies>
</project>
