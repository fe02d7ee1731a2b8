<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>holdfast-node</artifactId>
  <description>Assembles a server from the roles: configuration, storage, cluster and backups</description>
  <properties><tests.forks>2</tests.forks></properties>
  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-ingress</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-dtm</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-seata</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-console</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-log</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-store</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-raft</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
