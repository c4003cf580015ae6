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
  <artifactId>hone-dist</artifactId>
  <packaging>pom</packaging>
  <name>hone-dist</name>
  <description>The command with its own Java runtime, as an archive: ./mvnw -Pdist -Dquickly -pl :hone-dist -am package</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <archive.name>hone-${project.version}-${natives.platform}</archive.name>
    <archive.folder>${project.build.directory}/${archive.name}</archive.folder>
    <!-- What the libraries use, as jdeps names it, and what they find by name: character sets, zip files, TLS curves.
         Rewards for code need the compiler. -->
    <runtime.modules>java.base,java.compiler,java.desktop,java.instrument,java.logging,java.management,java.naming,java.net.http,java.security.sasl,java.sql,java.xml,jdk.charsets,jdk.compiler,jdk.crypto.ec,jdk.httpserver,jdk.incubator.vector,jdk.management,jdk.unsupported,jdk.zipfs</runtime.modules>
    <runtime.system.modules/>
  </properties>

  <dependencies>
    <dependency><groupId>dev.hone</groupId><artifactId>hone</artifactId><version>${project.version}</version></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${archive.folder}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>${exec-plugin.version}</version>
        <executions>
          <execution>
            <id>java-runtime</id>
            <phase>package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <!-- Maven itself has to run on JDK 25 here. -->
              <executable>${java.home}/bin/jlink</executable>
              <arguments>
                <argument>--add-modules</argument>
                <argument>${runtime.modules}${runtime.system.modules}</argument>
                <argument>--strip-debug</argument>
                <argument>--no-header-files</argument>
                <argument>--no-man-pages</argument>
                <argument>--compress=zip-6</argument>
                <argument>--output</argument>
                <argument>${archive.folder}/runtime</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>${assembly-plugin.version}</version>
        <executions>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>archive.xml</descriptor></descriptors>
              <finalName>${archive.name}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- This module reads the certificates that Windows trusts. -->
      <id>windows-roots</id>
      <activation><os><family>windows</family></os></activation>
      <properties><runtime.system.modules>,jdk.crypto.mscapi</runtime.system.modules></properties>
    </profile>
  </profiles>
</project>
