<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.hone</groupId>
    <artifactId>hone-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>hone-examples</artifactId>
  <name>hone-examples</name>
  <description>Single-file programs with a main, compiled and run by the build.</description>

  <properties>
    <skipTests>${hone.inSuite}</skipTests>
    <maven.install.skip>true</maven.install.skip>
    <maven.source.skip>true</maven.source.skip>
    <gpg.skip>true</gpg.skip>
  </properties>

  <dependencies>
    <dependency><groupId>dev.hone</groupId><artifactId>hone</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <!-- The programs lie in the module's root folder, where a reader finds them. -->
    <sourceDirectory>${project.basedir}</sourceDirectory>
    <plugins>
      <plugin>
        <!-- The source folder also contains other projects. A property on the command line must not enable this. -->
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration><skip>true</skip></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration><includes><include>*.java</include></includes></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java><includes><include>*.java</include><include>src/test/java/**/*.java</include></includes></java>
        </configuration>
      </plugin>
      <plugin>
        <!-- The class path with which a reader runs them. -->
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>class-path</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/classpath</outputFile>
              <silent>true</silent>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
