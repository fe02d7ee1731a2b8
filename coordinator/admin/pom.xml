<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>holdfast-admin</artifactId>
  <description>Explains a server to its operators: diagnosis, searches, monitoring and the health report</description>
  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-delivery</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-seata</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
