<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>
  <groupId>com.example</groupId>
  <artifactId>ticket-service</artifactId>
  <version>1.0</version>

  <properties>
    <java.version>25</java.version>
    <spring-ai.version>2.1.1</spring-ai.version>
    <hone.version>0.1.0-SNAPSHOT</hone.version>
    <argLine>--add-modules=jdk.incubator.vector --enable-native-access=ALL-UNNAMED</argLine>
    <spring-boot.run.jvmArguments>${argLine}</spring-boot.run.jvmArguments>
    <!-- Otherwise spring-boot:run switches off the optimising compiler, which makes Hone much slower. -->
    <spring-boot.run.optimizedLaunch>false</spring-boot.run.optimizedLaunch>
  </properties>

  <dependencies>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-spring-boot-starter</artifactId><version>${hone.version}</version></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-web</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-actuator</artifactId></dependency>
    <dependency><groupId>org.springframework.ai</groupId><artifactId>spring-ai-client-chat</artifactId><version>${spring-ai.version}</version></dependency>
    <!-- Only the test trains, so the trainer stays out of the service's jar. -->
    <dependency><groupId>dev.hone</groupId><artifactId>hone</artifactId><version>${hone.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-test</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.springframework.boot</groupId><artifactId>spring-boot-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
