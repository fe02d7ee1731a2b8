<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>shop</groupId><artifactId>two-services</artifactId><version>1</version></parent>
  <artifactId>front</artifactId>
  <dependencies>
    <dependency><groupId>shop</groupId><artifactId>contract</artifactId><version>1</version></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-spring-boot-starter</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-web</artifactId></dependency>
    <dependency><groupId>io.holdfast</groupId><artifactId>holdfast-test</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-test</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build><plugins><plugin><groupId>org.springframework.boot</groupId><artifactId>spring-boot-maven-plugin</artifactId></plugin></plugins></build>
</project>
