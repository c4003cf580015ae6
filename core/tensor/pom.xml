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
  <artifactId>hone-tensor</artifactId>
  <name>hone-tensor</name>
  <description>A thin, final Tensor over libtorch; every trap of the binding lives and dies here.</description>

  <properties><skipTests>${hone.inSuite}</skipTests></properties>

  <dependencies>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-config</artifactId></dependency>
    <dependency><groupId>org.bytedeco</groupId><artifactId>javacpp</artifactId></dependency>
    <dependency><groupId>org.bytedeco</groupId><artifactId>pytorch</artifactId></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-natives</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append">
            <!-- VectorAdamW: the whole optimizer step in one pass over memory. -->
            <arg>--add-modules=jdk.incubator.vector</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions><execution><id>tests</id><goals><goal>test-jar</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- libtorch for GPUs and the binding that NCCL needs, for users who have the CUDA libraries. -->
      <id>gpu</id>
      <dependencies>
        <dependency><groupId>org.bytedeco</groupId><artifactId>pytorch</artifactId><version>${pytorch.version}</version><classifier>linux-x86_64-gpu</classifier><scope>runtime</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
        <dependency><groupId>org.bytedeco</groupId><artifactId>cuda</artifactId><version>${cuda.version}</version><scope>runtime</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
        <dependency><groupId>org.bytedeco</groupId><artifactId>cuda</artifactId><version>${cuda.version}</version><classifier>linux-x86_64</classifier><scope>runtime</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
      </dependencies>
    </profile>
    <profile>
      <id>cuda</id>
      <dependencies>
        <dependency><groupId>dev.hone</groupId><artifactId>hone-natives-cuda</artifactId><version>${project.version}</version><type>pom</type><scope>runtime</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
