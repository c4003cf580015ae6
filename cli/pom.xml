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
  <artifactId>hone-cli</artifactId>
  <name>hone-cli</name>
  <description>The hone command.</description>

  <properties>
    <skipTests>${hone.inSuite}</skipTests>
    <hone.emptyJavadoc>package</hone.emptyJavadoc>
  </properties>

  <dependencies>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-pipeline</artifactId></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-tracker</artifactId></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-serve</artifactId></dependency>
    <dependency><groupId>com.ibm.icu</groupId><artifactId>icu4j</artifactId></dependency>
    <!-- For environments of MCP servers; hone-environment has it only as an optional dependency. -->
    <dependency><groupId>io.modelcontextprotocol.sdk</groupId><artifactId>mcp</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-tensor</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-serve</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-onnx</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency>
      <groupId>dev.langchain4j</groupId><artifactId>langchain4j-onnx-scoring</artifactId><version>1.17.2-beta27</version><scope>test</scope>
      <!-- It runs on the libraries of hone-onnx. -->
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>dev.langchain4j</groupId><artifactId>langchain4j-core</artifactId><version>1.24.0</version><scope>test</scope></dependency>
    <dependency><groupId>com.microsoft.playwright</groupId><artifactId>playwright</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- What ./hone starts Java with. Nothing is copied, and nothing need be packaged: that keeps its build short. -->
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>class-path</id>
            <phase>${hone.classPath}</phase>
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
