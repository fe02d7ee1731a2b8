<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>holdfast-client</artifactId>
  <description>Begins transactions, calls branches and takes part in them</description>
  <properties><maven.compiler.release>${sdk.release}</maven.compiler.release></properties>
  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-api</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-fence</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-rpc</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson3.version}</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>${slf4j.version}</version><scope>test</scope></dependency>
  </dependencies>
  <profiles>
    <profile>
      <!-- What services get brings its own copies, under names of its own: their frameworks pin other versions. -->
      <id>libraries</id>
      <activation><property><name>libraries</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId><artifactId>maven-shade-plugin</artifactId><version>3.6.1</version>
            <executions>
              <execution>
                <phase>package</phase><goals><goal>shade</goal></goals>
                <configuration>
                  <artifactSet><includes><include>io.holdfast:holdfast-rpc</include><include>io.grpc:*</include><include>com.google.protobuf:*</include><include>com.google.api.grpc:*</include><include>com.google.guava:*</include><include>com.google.code.gson:*</include><include>io.netty:*</include><include>io.perfmark:*</include></includes></artifactSet>
                  <relocations>
                    <relocation><pattern>io.grpc</pattern><shadedPattern>io.holdfast.client.shaded.grpc</shadedPattern></relocation>
                    <relocation><pattern>com.google</pattern><shadedPattern>io.holdfast.client.shaded.google</shadedPattern></relocation>
                    <relocation><pattern>io.netty</pattern><shadedPattern>io.holdfast.client.shaded.netty</shadedPattern></relocation>
                    <relocation><pattern>io.perfmark</pattern><shadedPattern>io.holdfast.client.shaded.perfmark</shadedPattern></relocation>
                    <relocation><pattern>io.holdfast.rpc</pattern><shadedPattern>io.holdfast.client.shaded.rpc</shadedPattern></relocation>
                  </relocations>
                  <transformers>
                    <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer" />
                  </transformers>
                  <filters><filter><artifact>*:*</artifact><excludes><exclude>META-INF/*.SF</exclude><exclude>META-INF/*.RSA</exclude><exclude>META-INF/*.DSA</exclude><exclude>META-INF/versions/**</exclude><exclude>META-INF/maven/**</exclude><exclude>module-info.class</exclude><exclude>google/protobuf/*.proto</exclude><exclude>holdfast/**</exclude><exclude>dtmgimp/**</exclude><exclude>io/holdfast/rpc/dtm/**</exclude></excludes></filter></filters>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
