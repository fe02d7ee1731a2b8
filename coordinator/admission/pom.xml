<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>holdfast-admission</artifactId>
  <description>Decides whether a request may run: identity, tenants, flow rules, audit and their settings</description>
  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-runtime</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-protocol</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-discovery</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-etcd</artifactId></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus.version}</version></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
