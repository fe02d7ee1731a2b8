<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>holdfast-api</artifactId>
  <description>Names shared by users and the coordinator</description>
  <properties><maven.compiler.release>${sdk.release}</maven.compiler.release></properties>
  <dependencies>
  </dependencies>
</project>
