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
  <artifactId>hone-text</artifactId>
  <name>hone-text</name>
  <description>Messages, chat templates, tokenizers, datasets, packing: ints in, ints out.</description>

  <properties>
    <skipTests>${hone.inSuite}</skipTests>
    <hone.tier>1</hone.tier>
  </properties>

  <dependencies>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-config</artifactId></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-decision</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>ai.djl.huggingface</groupId><artifactId>tokenizers</artifactId></dependency>
    <dependency><groupId>org.duckdb</groupId><artifactId>duckdb_jdbc</artifactId><classifier>${natives.duckdb}</classifier></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><classifier>${natives.zstd}</classifier></dependency>
    <dependency><groupId>org.dhatim</groupId><artifactId>fastexcel-reader</artifactId></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-csv</artifactId></dependency>
    <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId></dependency>
    <dependency><groupId>com.twelvemonkeys.imageio</groupId><artifactId>imageio-webp</artifactId></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
