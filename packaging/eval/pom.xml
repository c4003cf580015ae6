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
  <artifactId>hone-eval</artifactId>
  <name>hone-eval</name>
  <description>Another name for hone-train, which contains the packages dev.hone.eval.</description>

  <dependencies>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-train</artifactId></dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- Maven Central wants both jars, also of an artifact without code. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution><id>sources</id><goals><goal>jar</goal></goals><configuration><classifier>sources</classifier></configuration></execution>
              <execution><id>javadoc</id><goals><goal>jar</goal></goals><configuration><classifier>javadoc</classifier></configuration></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
