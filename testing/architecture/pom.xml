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
  <artifactId>hone-architecture</artifactId>
  <name>hone-architecture</name>
  <description>The arrows between modules and the limits on size, checked.</description>

  <properties>
    <hone.tier>1</hone.tier>
    <!-- The tests share the parsed classes and sources. A second JVM would read them again. -->
    <hone.forks>1</hone.forks>
    <maven.install.skip>true</maven.install.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <gpg.skip>true</gpg.skip>
  </properties>

  <dependencies>
    <dependency><groupId>dev.hone</groupId><artifactId>hone</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-onnx</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- As in the parent. Other builds need neither the check nor the integrations. -->
      <id>checks</id>
      <!-- They are built first, because japicmp and the tests read their classes. They stay off the class path. -->
      <dependencies>
        <dependency><groupId>dev.hone</groupId><artifactId>hone-junit</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
        <dependency><groupId>dev.hone</groupId><artifactId>hone-langchain4j</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
        <dependency><groupId>dev.hone</groupId><artifactId>hone-spring-boot-starter</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
        <dependency><groupId>dev.hone</groupId><artifactId>hone-spark</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>com.github.siom79.japicmp</groupId>
            <artifactId>japicmp-maven-plugin</artifactId>
            <version>${japicmp.version}</version>
            <executions>
              <execution>
                <id>public-api</id>
                <phase>verify</phase>
                <goals><goal>cmp</goal></goals>
              </execution>
            </executions>
            <configuration>
              <!-- The promised classes of the last version, without method bodies (CONTRIBUTING.md, "Public API"). -->
              <oldVersion><file><path>${project.basedir}/api/baseline.jar</path></file></oldVersion>
              <!-- All modules together: a class may move to another one. -->
              <newVersions>
                <configurationFile><path>${project.basedir}/../../core/config/target/hone-config-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../core/decision/target/hone-decision-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../core/onnx/target/hone-onnx-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../core/hub/target/hone-hub-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../core/text/target/hone-text-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../core/tensor/target/hone-tensor-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../training/objective/target/hone-objective-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../core/model/target/hone-model-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../core/rollout/target/hone-rollout-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../core/runtime/target/hone-runtime-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../training/reward/target/hone-reward-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../training/train/target/hone-train-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../training/eval/target/hone-eval-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../training/plan/target/hone-plan-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../training/run/target/hone-run-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../training/environment/target/hone-environment-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../training/tracker/target/hone-tracker-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../training/pipeline/target/hone-pipeline-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../serve/target/hone-serve-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../integrations/junit/target/hone-junit-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../integrations/langchain4j/target/hone-langchain4j-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../integrations/spring-boot/target/hone-spring-boot-starter-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../integrations/spark/target/hone-spark-${project.version}.jar</path></configurationFile>
                <configurationFile><path>${project.basedir}/../../api/target/hone-${project.version}.jar</path></configurationFile>
              </newVersions>
              <parameter>
                <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
                <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
                <!-- PatternsTest checks new abstract methods, in the types that programs may implement. -->
                <overrideCompatibilityChangeParameters>
                  <change><compatibilityChange>METHOD_ADDED_TO_INTERFACE</compatibilityChange>
                    <binaryCompatible>true</binaryCompatible><sourceCompatible>true</sourceCompatible><semanticVersionLevel>MINOR</semanticVersionLevel></change>
                  <change><compatibilityChange>METHOD_ABSTRACT_ADDED_TO_CLASS</compatibilityChange>
                    <binaryCompatible>true</binaryCompatible><sourceCompatible>true</sourceCompatible><semanticVersionLevel>MINOR</semanticVersionLevel></change>
                  <change><compatibilityChange>METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE</compatibilityChange>
                    <binaryCompatible>true</binaryCompatible><sourceCompatible>true</sourceCompatible><semanticVersionLevel>MINOR</semanticVersionLevel></change>
                </overrideCompatibilityChangeParameters>
                <!-- The intended breaks since the baseline. Each has an upgrade step in CHANGELOG.md. -->
                <excludes>
                  <exclude>dev.hone.Hone#train(java.lang.String,java.lang.String,java.lang.String)</exclude>
                  <exclude>dev.hone.train.run.Hone</exclude>
                  <exclude>dev.hone.eval.Evaluation$Result#Evaluation$Result(java.util.List,java.util.List,java.util.List,java.util.List,java.util.List,java.util.Map,java.util.Map,java.util.Optional,java.util.Map)</exclude>
                  <exclude>dev.hone.hub.Hub#push(java.nio.file.Path,java.lang.String,java.util.Optional,java.lang.String,java.util.function.Consumer)</exclude>
                  <!-- No break: the manual calls only a method of the same name in another type. -->
                  <exclude>dev.hone.serve.ServerSettings#key(java.util.Map)</exclude>
                  <!-- No break: the same builders have these methods from CommonOptions.Data. -->
                  <exclude>dev.hone.MethodOptions$Labelled#columns(java.util.Map)</exclude>
                  <exclude>dev.hone.MethodOptions$Labelled#ratingScale(java.util.Map)</exclude>
                </excludes>
                <ignoreMissingClasses>true</ignoreMissingClasses>
                <onlyBinaryIncompatible>true</onlyBinaryIncompatible>
                <skipXmlReport>true</skipXmlReport>
                <skipHtmlReport>true</skipHtmlReport>
                <skipMarkdownReport>true</skipMarkdownReport>
              </parameter>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
