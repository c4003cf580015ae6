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
  <artifactId>hone-bom</artifactId>
  <packaging>pom</packaging>
  <name>hone-bom</name>
  <description>The versions of Hone's artifacts that belong together.</description>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>dev.hone</groupId><artifactId>hone</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-natives</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-natives-cuda</artifactId><version>${project.version}</version><type>pom</type></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-config</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-decision</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-onnx</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-hub</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-text</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-tensor</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-objective</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-model</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-rollout</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-runtime</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-reward</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-environment</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-train</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-eval</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-plan</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-run</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-junit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-tracker</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-pipeline</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-serve</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-langchain4j</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.hone</groupId><artifactId>hone-spark</artifactId><version>${project.version}</version></dependency>
    </dependencies>
  </dependencyManagement>
</project>
