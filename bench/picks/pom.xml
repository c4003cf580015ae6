<?xml version="1.0" encoding="UTF-8"?>
<!-- The client of run.sh. This is no module of the build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.hone</groupId>
  <artifactId>hone-picks-bench</artifactId>
  <version>1</version>

  <dependencies>
    <dependency><groupId>com.openai</groupId><artifactId>openai-java</artifactId><version>4.111.0</version></dependency>
  </dependencies>
</project>
