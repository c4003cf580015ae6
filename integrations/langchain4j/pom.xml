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
  <artifactId>hone-langchain4j</artifactId>
  <name>hone-langchain4j</name>
  <description>LangChain4j's ChatModel on a model in the same process.</description>

  <properties>
    <hone.forks>1</hone.forks>
    <hone.tier>1</hone.tier>
    <langchain4j.version>1.24.0</langchain4j.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- The version of the server's tests. Otherwise Spring AI fetches a second one, of 75 MB. -->
      <dependency><groupId>com.openai</groupId><artifactId>openai-java-core</artifactId><version>${openai.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-runtime</artifactId></dependency>
    <dependency><groupId>dev.langchain4j</groupId><artifactId>langchain4j-core</artifactId><version>${langchain4j.version}</version></dependency>
    <!-- Clients that must work with hone serve. -->
    <dependency><groupId>dev.hone</groupId><artifactId>hone-serve</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.langchain4j</groupId><artifactId>langchain4j</artifactId><version>${langchain4j.version}</version><scope>test</scope></dependency>
    <dependency><groupId>dev.langchain4j</groupId><artifactId>langchain4j-open-ai</artifactId><version>${langchain4j.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.ai</groupId><artifactId>spring-ai-openai</artifactId><version>${spring-ai.version}</version><scope>test</scope></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
