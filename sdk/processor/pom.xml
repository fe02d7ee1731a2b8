<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>holdfast-processor</artifactId>
  <description>Checks contracts, participants and callers at compile time</description>
  <properties><maven.compiler.release>${sdk.release}</maven.compiler.release></properties>
  <dependencies>
    <!-- The programs of the tests use its marks; the checker knows them by name. -->
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-api</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
