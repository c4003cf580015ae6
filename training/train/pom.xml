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
  <artifactId>hone-train</artifactId>
  <name>hone-train</name>
  <description>The trainer, with its recipes, optimizers, checkpoints and reports.</description>

  <properties><skipTests>${hone.inSuite}</skipTests></properties>

  <dependencies>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-objective</artifactId></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-environment</artifactId></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-reward</artifactId></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-runtime</artifactId></dependency>
    <!-- MKL and the readers of data files. A program may get the modules below through hone-runtime, which excludes them. -->
    <dependency><groupId>org.bytedeco</groupId><artifactId>mkl</artifactId><version>${mkl.version}</version><classifier>${natives.mkl}</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.duckdb</groupId><artifactId>duckdb_jdbc</artifactId><classifier>${natives.duckdb}</classifier></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><classifier>${natives.zstd}</classifier></dependency>
    <dependency><groupId>org.dhatim</groupId><artifactId>fastexcel-reader</artifactId></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-csv</artifactId></dependency>
    <dependency><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></dependency>
    <!-- Otherwise the dependency above selects it, and Jackson 3.0 has one that is too old for hone-config. -->
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId></dependency>
    <dependency><groupId>com.cybozu.labs</groupId><artifactId>langdetect</artifactId></dependency>
    <dependency><groupId>org.hipparchus</groupId><artifactId>hipparchus-core</artifactId></dependency>
    <!-- Draws the curves of report.html; ReportPage names the version too. -->
    <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-tensor</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory><filtering>true</filtering><includes><include>**/version.properties</include></includes></resource>
      <resource><directory>src/main/resources</directory><filtering>false</filtering><excludes><exclude>**/version.properties</exclude></excludes></resource>
    </resources>
    <plugins>
      <plugin>
        <!-- The commit that hone version prints. -->
        <groupId>io.github.git-commit-id</groupId>
        <artifactId>git-commit-id-maven-plugin</artifactId>
        <version>${git-commit-id.version}</version>
        <executions><execution><goals><goal>revision</goal></goals></execution></executions>
        <configuration>
          <failOnNoGitDirectory>false</failOnNoGitDirectory>
          <failOnUnableToExtractRepoInfo>false</failOnUnableToExtractRepoInfo>
          <useNativeGit>false</useNativeGit>
          <includeOnlyProperties><includeOnlyProperty>^git.commit.id.abbrev$</includeOnlyProperty></includeOnlyProperties>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
