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
  <artifactId>hone-natives-cuda</artifactId>
  <packaging>pom</packaging>
  <name>hone-natives-cuda</name>
  <description>libtorch for NVIDIA GPUs and the CUDA libraries that it loads: Linux on x86-64. An addition to hone-natives.</description>

  <properties>
    <hone.module>dev.hone.natives.cuda</hone.module>
    <natives.cuda>linux-x86_64</natives.cuda>
  </properties>

  <dependencies>
    <dependency><groupId>org.bytedeco</groupId><artifactId>pytorch</artifactId><version>${pytorch.version}</version><classifier>${natives.cuda}-gpu</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.bytedeco</groupId><artifactId>cuda</artifactId><version>${cuda.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>org.bytedeco</groupId><artifactId>cuda</artifactId><version>${cuda.version}</version><classifier>${natives.cuda}</classifier><scope>runtime</scope></dependency>
    <!-- Each group of CUDA libraries has an artifact of its own; libtorch does not use npp and nvcomp. -->
    <dependency><groupId>org.bytedeco</groupId><artifactId>cuda-redist</artifactId><version>${cuda.version}</version><classifier>${natives.cuda}</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.bytedeco</groupId><artifactId>cuda-redist-cublas</artifactId><version>${cuda.version}</version><classifier>${natives.cuda}</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.bytedeco</groupId><artifactId>cuda-redist-cudnn</artifactId><version>${cuda.version}</version><classifier>${natives.cuda}</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.bytedeco</groupId><artifactId>cuda-redist-cusolver</artifactId><version>${cuda.version}</version><classifier>${natives.cuda}</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.bytedeco</groupId><artifactId>cuda-redist-cusparse</artifactId><version>${cuda.version}</version><classifier>${natives.cuda}</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>org.bytedeco</groupId><artifactId>cuda-redist-nccl</artifactId><version>${cuda.version}</version><classifier>${natives.cuda}</classifier><scope>runtime</scope></dependency>
  </dependencies>
</project>
