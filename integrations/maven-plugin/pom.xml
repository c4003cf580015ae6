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
  <artifactId>hone-maven-plugin</artifactId>
  <packaging>maven-plugin</packaging>
  <name>hone-maven-plugin</name>
  <description>Trains the models of a project from src/main/model and packs them into its jar.</description>

  <prerequisites><maven>3.8.6</maven></prerequisites>

  <properties>
    <hone.module>dev.hone.maven</hone.module>
    <hone.tier>1</hone.tier>
    <hone.emptyJavadoc>package</hone.emptyJavadoc>
    <!-- Maven itself may run on Java 17; the training runs in a newer JVM. -->
    <maven.compiler.release>17</maven.compiler.release>
    <maven.version>3.9.9</maven.version>
    <plugin-tools.version>3.15.1</plugin-tools.version>
  </properties>

  <dependencies>
    <!-- The class path of the training. -->
    <dependency><groupId>dev.hone</groupId><artifactId>hone-cli</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.apache.maven</groupId><artifactId>maven-core</artifactId><version>${maven.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.maven</groupId><artifactId>maven-plugin-api</artifactId><version>${maven.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.maven.plugin-tools</groupId><artifactId>maven-plugin-annotations</artifactId><version>${plugin-tools.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-plugin-plugin</artifactId>
        <version>${plugin-tools.version}</version>
        <configuration>
          <goalPrefix>hone</goalPrefix>
          <mojoDependencies/> <!-- No dependency has goals, so their sources need not be fetched and read. -->
        </configuration>
        <!-- Reads the classes of the dependencies, which are of Java 25. -->
        <dependencies><dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId><version>9.10.1</version></dependency></dependencies>
      </plugin>
      <plugin>
        <!-- Tests start the training in this JVM, which is a new one. -->
        <artifactId>maven-compiler-plugin</artifactId>
        <executions><execution><id>default-testCompile</id><configuration><release>25</release></configuration></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
