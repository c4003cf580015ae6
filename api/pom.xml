<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.hone</groupId>
    <artifactId>hone-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>hone</artifactId>
  <name>hone</name>
  <description>Hone as one dependency: the library, the command and the natives.</description>

  <properties>
    <hone.module>dev.hone</hone.module>
    <hone.forks>1</hone.forks>
    <skipTests>${hone.inSuite}</skipTests>
  </properties>

  <dependencies>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-pipeline</artifactId></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-serve</artifactId></dependency>
    <!-- No builder calls it. Start, the ranks of a training, and programs that call Main need it. -->
    <dependency><groupId>dev.hone</groupId><artifactId>hone-cli</artifactId></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- An older Java must be able to read the first class, which names the version that the others need. -->
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration><excludes><exclude>dev/hone/start/**</exclude></excludes></configuration>
          </execution>
          <execution>
            <id>start</id>
            <goals><goal>compile</goal></goals>
            <configuration><release>8</release><includes><include>dev/hone/start/**</include></includes></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <!-- BuilderSourcesTest writes them. -->
            <excludes>
              <exclude>**/hone/Hone.java</exclude>
              <exclude>**/hone/Builders.java</exclude>
              <exclude>**/hone/*Options.java</exclude>
            </excludes>
          </java>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <mainClass>dev.hone.start.Start</mainClass>
              <addClasspath>true</addClasspath>
              <classpathLayoutType>simple</classpathLayoutType>
            </manifest>
            <manifestEntries><Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access></manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
