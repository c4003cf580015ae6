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
  <artifactId>hone-null-gpu</artifactId>
  <name>hone-null-gpu</name>
  <description>Runs libtorch's CUDA build on a simulated GPU, with and without arithmetic. See docs/gpu.md.</description>

  <properties>
    <hone.module>dev.hone.nullgpu</hone.module>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- CI runs the other slow tests beside these, and a second JVM would compile the same code again. -->
    <hone.forks>1</hone.forks>
    <hone.tier>1</hone.tier>
    <!-- 3.5 GB that all clones share -->
    <null-gpu.folder>${env.HOME}/.cache/hone/null-gpu</null-gpu.folder>
  </properties>

  <dependencies>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-cli</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>${exec-plugin.version}</version>
        <executions>
          <execution>
            <id>setup</id>
            <phase>process-test-classes</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${project.basedir}/setup.sh</executable>
              <arguments>
                <argument>${null-gpu.folder}</argument>
                <argument>${pytorch.version}</argument>
                <argument>${cuda.version}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The JVMs of the tests run on the null device. -->
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <additionalClasspathElements>
            <element>${null-gpu.folder}/jars/pytorch-linux-x86_64-gpu.jar</element>
            <element>${null-gpu.folder}/jars/cuda.jar</element>
            <element>${null-gpu.folder}/jars/cuda-linux-x86_64.jar</element>
          </additionalClasspathElements>
          <environmentVariables>
            <LD_LIBRARY_PATH>${null-gpu.folder}/lib</LD_LIBRARY_PATH>
            <HONE_CUDA_LIBS>${null-gpu.folder}/lib:${null-gpu.folder}/wheels</HONE_CUDA_LIBS>
          </environmentVariables>
          <systemPropertyVariables>
            <null-gpu.folder>${null-gpu.folder}</null-gpu.folder>
            <cuda.version>${cuda.version}</cuda.version>
          </systemPropertyVariables>
          <!-- Ranks inherit these options. -->
          <argLine>${argLine} ${hone.jvm} -XX:TieredStopAtLevel=${hone.tier} -Dhone.gpu.compare=false
            "-Dorg.bytedeco.javacpp.cachedir=${null-gpu.folder}/cache"</argLine>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <!-- The profile slow must not narrow these tests. -->
            <configuration><groups>!computing</groups><excludedGroups>computing</excludedGroups></configuration>
          </execution>
          <execution>
            <!-- One JVM, so that its tests share the self-check. -->
            <id>computing</id>
            <goals><goal>test</goal></goals>
            <configuration>
              <groups>computing</groups>
              <forkCount>1</forkCount>
              <runOrder>alphabetical</runOrder>
              <environmentVariables>
                <NULL_COMPUTE>1</NULL_COMPUTE>
                <NULL_GIB>4</NULL_GIB>
              </environmentVariables>
              <argLine>${argLine} ${hone.jvm} "-Dorg.bytedeco.javacpp.cachedir=${null-gpu.folder}/cache"</argLine>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
