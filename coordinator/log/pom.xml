<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>holdfast-log</artifactId>
  <description>The durable log on own segments</description>
  <properties><maven.compiler.release>${engine.release}</maven.compiler.release></properties>
  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-engine</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-files</artifactId></dependency>
  </dependencies>
</project>
