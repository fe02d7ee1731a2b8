<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>holdfast-engine</artifactId>
  <description>Ingress, order, dispatch: poll() agents over ports</description>
  <properties><maven.compiler.release>${engine.release}</maven.compiler.release></properties>
  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-api</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-core</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-wire</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>org.jctools</groupId><artifactId>jctools-core</artifactId></dependency>
  </dependencies>
</project>
