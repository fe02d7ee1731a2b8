<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>checkout</groupId><artifactId>checkout</artifactId><version>1</version></parent>
  <artifactId>contracts</artifactId>
  <dependencies>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-api</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-processor</artifactId><scope>provided</scope></dependency>
  </dependencies>
</project>
