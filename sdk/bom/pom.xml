<?xml version="1.0" encoding="UTF-8"?>
<!-- Without a parent: its versions would become those of the projects that import this. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.holdfast</groupId>
  <artifactId>holdfast-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Holdfast BOM</name>
  <description>The libraries for services, in versions that fit each other</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>
  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-check</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-fence</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-redis</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-router</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-etcd</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-processor</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-embedded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-embedded-store</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-test</artifactId><version>${project.version}</version></dependency>
    </dependencies>
  </dependencyManagement>
</project>
