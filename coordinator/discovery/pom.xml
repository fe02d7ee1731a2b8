<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>holdfast-discovery</artifactId>
  <description>Service discovery and registration with etcd and Nacos</description>
  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-config</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-etcd</artifactId></dependency>
    <dependency><groupId>com.alibaba.nacos</groupId><artifactId>nacos-client</artifactId><version>${nacos.version}</version>
      <!-- The adapters would reconfigure logging and write files to the home directory. -->
      <exclusions>
        <exclusion><groupId>com.alibaba.nacos</groupId><artifactId>logback-adapter</artifactId></exclusion>
        <exclusion><groupId>com.alibaba.nacos</groupId><artifactId>nacos-logback-adapter-12</artifactId></exclusion>
        <exclusion><groupId>com.alibaba.nacos</groupId><artifactId>nacos-log4j2-adapter</artifactId></exclusion>
      </exclusions></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
