<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.hone</groupId>
    <artifactId>hone-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>hone-architecture</artifactId>
  <name>hone-architecture</name>
  <description>The arrows between modules and the limits on size, checked.</description>

  <properties>
    <hone.tier>1</hone.tier>
    <!-- The tests share the parsed classes and sources. A second JVM would read them again. -->
    <hone.forks>1</hone.forks>
    <maven.install.skip>true</maven.install.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <gpg.skip>true</gpg.skip>
  </properties>

  <dependencies>
    <dependency><groupId>dev.hone</groupId><artifactId>hone</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-onnx</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
