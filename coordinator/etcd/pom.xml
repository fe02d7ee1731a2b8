<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>holdfast-etcd</artifactId>
  <description>Connects to etcd with passwords, TLS and client certificates</description>
  <properties><maven.compiler.release>${sdk.release}</maven.compiler.release></properties>
  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-files</artifactId></dependency>
    <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><version>${jetcd.version}</version>
      <!-- jetcd uses Vert.x only for its futures. Netty comes from grpc-netty, so an application gets a single version of it. -->
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
  </dependencies>
</project>
