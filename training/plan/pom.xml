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
  <artifactId>hone-plan</artifactId>
  <name>hone-plan</name>
  <description>Chooses the settings of a run, and forecasts its time and memory.</description>

  <properties>
    <skipTests>${hone.inSuite}</skipTests>
    <hone.emptyJavadoc>package</hone.emptyJavadoc>
  </properties>

  <dependencies>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-eval</artifactId></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-tensor</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
