<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.holdfast</groupId><artifactId>holdfast</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>holdfast-agent</artifactId>
  <description>A Java agent that repairs defects of Seata's client</description>

  <properties>
    <!-- Seata's clients run on Java 8. -->
    <maven.compiler.release>8</maven.compiler.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
  </properties>

  <dependencies>
    <!-- Optional, because it is shaded. -->
    <dependency><groupId>net.bytebuddy</groupId><artifactId>byte-buddy</artifactId><version>1.18.17</version><optional>true</optional></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId><version>3.6.2</version>
        <executions>
          <execution>
            <phase>package</phase><goals><goal>shade</goal></goals>
            <configuration>
              <outputFile>${project.build.directory}/agent/holdfast-seata-agent.jar</outputFile>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet><excludes><exclude>org.jspecify:*</exclude></excludes></artifactSet>
              <relocations>
                <relocation><pattern>net.bytebuddy</pattern><shadedPattern>io.holdfast.agent.shaded.bytebuddy</shadedPattern></relocation>
              </relocations>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <manifestEntries><Premain-Class>io.holdfast.agent.Agent</Premain-Class></manifestEntries>
                </transformer>
              </transformers>
              <filters><filter><artifact>*:*</artifact><excludes><exclude>META-INF/versions/**</exclude><exclude>META-INF/services/**</exclude><exclude>module-info.class</exclude></excludes></filter></filters>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
