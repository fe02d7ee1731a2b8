<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>holdfast-simulator</artifactId>
  <description>The production engine on one thread, a virtual clock and faulty ports, one seed a run</description>
  <properties>
    <!-- With both compilers: the simulations compute for minutes, and take a third of the time. -->
    <!-- Nor do they run with the agent that measures coverage: it would cost another third. -->
    <jacoco.skip>true</jacoco.skip>
    <test.jvm.flags>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:+UseSerialGC -Xmx1g</test.jvm.flags>
  </properties>
  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-engine</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-log</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
  </dependencies>
</project>
