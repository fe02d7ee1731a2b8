<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>holdfast-ingress</artifactId>
  <description>The HTTP port, and the native REST and gRPC interfaces</description>
  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-admission</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-delivery</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-admin</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
