<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>holdfast-bench</artifactId>
  <description>Benchmarks against baselines measured in the same run</description>
  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-engine</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-log</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-raft</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-store</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-node</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-rpc</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-client</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-components</artifactId></dependency>
    <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.mariadb.jdbc</groupId><artifactId>mariadb-java-client</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.linecorp.armeria</groupId><artifactId>armeria</artifactId></dependency>
    <dependency><groupId>com.linecorp.armeria</groupId><artifactId>armeria-grpc</artifactId></dependency>
    <!-- The baseline of a cluster. -->
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
  </dependencies>
</project>
