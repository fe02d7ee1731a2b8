<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>holdfast-core</artifactId>
  <description>The transaction state machine: pure, no clock, no I/O</description>
  <properties><maven.compiler.release>${engine.release}</maven.compiler.release></properties>
  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-api</artifactId></dependency>
  </dependencies>
</project>
