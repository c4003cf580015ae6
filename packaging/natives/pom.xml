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
  <artifactId>hone-natives</artifactId>
  <name>hone-natives</name>
  <description>libtorch for the processor: Linux on x86-64, macOS on arm64, Windows on x86-64. Except for Windows, also Hone's own kernels.</description>

  <!-- Maven fetches the natives of this machine: a profile below names it three times. Gradle ignores profiles of other
       projects' poms, so it reads these values and fetches the natives of all three platforms. -->
  <properties>
    <natives.linux>linux-x86_64</natives.linux>
    <natives.macos>macosx-arm64</natives.macos>
    <natives.windows>windows-x86_64</natives.windows>
  </properties>

  <dependencies>
    <dependency><groupId>org.bytedeco</groupId><artifactId>javacpp</artifactId><version>${javacpp.version}</version><classifier>${natives.linux}</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.bytedeco</groupId><artifactId>javacpp</artifactId><version>${javacpp.version}</version><classifier>${natives.macos}</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.bytedeco</groupId><artifactId>javacpp</artifactId><version>${javacpp.version}</version><classifier>${natives.windows}</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.bytedeco</groupId><artifactId>pytorch</artifactId><version>${pytorch.version}</version><classifier>${natives.linux}</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.bytedeco</groupId><artifactId>pytorch</artifactId><version>${pytorch.version}</version><classifier>${natives.macos}</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.bytedeco</groupId><artifactId>pytorch</artifactId><version>${pytorch.version}</version><classifier>${natives.windows}</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.bytedeco</groupId><artifactId>openblas</artifactId><version>${openblas.version}</version><classifier>${natives.linux}</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.bytedeco</groupId><artifactId>openblas</artifactId><version>${openblas.version}</version><classifier>${natives.macos}</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.bytedeco</groupId><artifactId>openblas</artifactId><version>${openblas.version}</version><classifier>${natives.windows}</classifier><scope>runtime</scope></dependency>
    <!-- MKL: five times faster than OpenBLAS for one fp32 row, and without a second thread pool next to OpenMP. -->
    <dependency><groupId>org.bytedeco</groupId><artifactId>mkl</artifactId><version>${mkl.version}</version><classifier>${natives.mkl}</classifier><scope>runtime</scope></dependency>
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
    <profile>
      <id>natives-linux</id>
      <activation><os><name>linux</name></os></activation>
      <properties><natives.macos/><natives.windows/></properties>
    </profile>
    <profile>
      <id>natives-macos</id>
      <activation><os><family>mac</family></os></activation>
      <properties><natives.linux/><natives.windows/></properties>
    </profile>
    <profile>
      <id>natives-windows</id>
      <activation><os><family>windows</family></os></activation>
      <properties><natives.linux/><natives.macos/></properties>
    </profile>
    <!-- These two have no libtorch, so they fetch none. -->
    <profile>
      <id>natives-linux-arm64</id>
      <activation><os><name>linux</name><arch>aarch64</arch></os></activation>
      <properties><natives.linux/><natives.mkl/></properties>
    </profile>
    <profile>
      <id>natives-intel-mac</id>
      <activation><os><family>mac</family><arch>x86_64</arch></os></activation>
      <properties><natives.macos/><natives.mkl/></properties>
    </profile>
    <profile>
      <id>kernels</id>
      <activation><os><family>!windows</family></os></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <version>${exec-plugin.version}</version>
            <executions>
              <execution>
                <id>kernels</id>
                <phase>generate-resources</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>sh</executable>
                  <arguments>
                    <argument>${project.basedir}/../../core/tensor/src/main/c/build.sh</argument>
                    <argument>${project.build.outputDirectory}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
