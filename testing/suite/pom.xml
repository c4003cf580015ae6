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
  <artifactId>hone-suite</artifactId>
  <name>hone-suite</name>
  <description>Runs the tests of most modules in the same few JVMs. Each new JVM loads libtorch and compiles the kernels
    again, which takes longer than the tests of a small module.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <gpg.skip>true</gpg.skip>
    <!-- An option for the folder of temporary files, which .ci/run sets. -->
    <hone.temporary/>
    <argLine>${hone.temporary}</argLine>
  </properties>

  <dependencies>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-junit</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-examples</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-testkit</artifactId><scope>test</scope></dependency>
    <!-- The optional and test dependencies of those modules. -->
    <dependency><groupId>io.modelcontextprotocol.sdk</groupId><artifactId>mcp</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-onnx</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency>
      <groupId>dev.langchain4j</groupId><artifactId>langchain4j-onnx-scoring</artifactId><version>1.17.2-beta27</version><scope>test</scope>
      <!-- It runs on the libraries of hone-onnx. -->
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>dev.langchain4j</groupId><artifactId>langchain4j-core</artifactId><version>1.24.0</version><scope>test</scope></dependency>
    <dependency><groupId>com.openai</groupId><artifactId>openai-java</artifactId></dependency>
    <dependency><groupId>com.microsoft.playwright</groupId><artifactId>playwright</artifactId></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <!-- The modules whose skipTests is hone.inSuite. SuiteTest compares the two lists. -->
    <testResources>
      <testResource><directory>../../core/config/target/test-classes</directory></testResource>
      <testResource><directory>../../core/hub/target/test-classes</directory></testResource>
      <testResource><directory>../../core/text/target/test-classes</directory></testResource>
      <testResource><directory>../../core/tensor/target/test-classes</directory></testResource>
      <testResource><directory>../../training/objective/target/test-classes</directory></testResource>
      <testResource><directory>../../core/model/target/test-classes</directory></testResource>
      <testResource><directory>../../core/rollout/target/test-classes</directory></testResource>
      <testResource><directory>../../core/runtime/target/test-classes</directory></testResource>
      <testResource><directory>../../training/reward/target/test-classes</directory></testResource>
      <testResource><directory>../../training/environment/target/test-classes</directory></testResource>
      <testResource><directory>../../training/train/target/test-classes</directory></testResource>
      <testResource><directory>../../training/eval/target/test-classes</directory></testResource>
      <testResource><directory>../../training/plan/target/test-classes</directory></testResource>
      <testResource><directory>../../training/run/target/test-classes</directory></testResource>
      <testResource><directory>../../training/tracker/target/test-classes</directory></testResource>
      <testResource><directory>../../training/pipeline/target/test-classes</directory></testResource>
      <testResource><directory>../../serve/target/test-classes</directory></testResource>
      <testResource><directory>../../integrations/junit/target/test-classes</directory></testResource>
      <testResource><directory>../../cli/target/test-classes</directory></testResource>
      <testResource><directory>../../api/target/test-classes</directory></testResource>
      <testResource><directory>../../examples/target/test-classes</directory></testResource>
    </testResources>
    <plugins>
      <plugin>
        <!-- Removes the copies of tests that no longer exist. -->
        <artifactId>maven-clean-plugin</artifactId>
        <executions><execution><phase>initialize</phase><goals><goal>clean</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <!-- For the scripts in testing/checks that run these tests without Maven. -->
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>class-path</id>
            <phase>${hone.classPath}</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration><outputFile>${project.build.directory}/test-classpath</outputFile></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <!-- The classes that often wait then come early, while the null GPU's tests can use their core. -->
        <configuration><runOrder>reversealphabetical</runOrder></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The slow tests often wait for processes and browsers. A third JVM uses that time. -->
      <id>slow</id>
      <properties><hone.forks>3</hone.forks></properties>
    </profile>
  </profiles>
</project>
