<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>holdfast-delivery</artifactId>
  <description>Calls participants: directly, through workers, or on the streams of connected services</description>
  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-admission</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-rpc</artifactId></dependency>
    <dependency><groupId>com.linecorp.armeria</groupId><artifactId>armeria-grpc</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
