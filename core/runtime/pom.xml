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
  <artifactId>hone-runtime</artifactId>
  <name>hone-runtime</name>
  <description>Runs language models and classifiers in a program, without the trainer, the command and the server.</description>

  <properties><skipTests>${hone.inSuite}</skipTests></properties>

  <dependencies>
    <dependency>
      <groupId>dev.hone</groupId>
      <artifactId>hone-rollout</artifactId>
      <!-- The readers of data files, and the 160 MB of MKL. hone-train names them again. -->
      <exclusions>
        <exclusion><groupId>org.duckdb</groupId><artifactId>duckdb_jdbc</artifactId></exclusion>
        <exclusion><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></exclusion>
        <exclusion><groupId>org.dhatim</groupId><artifactId>fastexcel-reader</artifactId></exclusion>
        <exclusion><groupId>org.apache.commons</groupId><artifactId>commons-csv</artifactId></exclusion>
        <exclusion><groupId>org.bytedeco</groupId><artifactId>mkl</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-tensor</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
