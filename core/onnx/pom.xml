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
  <artifactId>hone-onnx</artifactId>
  <name>hone-onnx</name>
  <description>Runs exported classifiers and reward models on ONNX Runtime; needs Java 17 and no libtorch.</description>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
  </properties>

  <!-- Its tests need an export, so they are those of the command: OnnxExportTest. -->
  <dependencies>
    <dependency><groupId>dev.hone</groupId><artifactId>hone-decision</artifactId></dependency>
    <dependency><groupId>com.microsoft.onnxruntime</groupId><artifactId>onnxruntime</artifactId><version>1.29.0</version></dependency>
    <dependency><groupId>ai.djl.huggingface</groupId><artifactId>tokenizers</artifactId></dependency>
    <!-- The tokenizer needs Gson anyway. Jackson 3 would conflict with the annotations of older services. -->
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>2.13.1</version></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId><version>2.21</version></dependency>
  </dependencies>
</project>
