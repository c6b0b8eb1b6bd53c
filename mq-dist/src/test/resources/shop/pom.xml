<?xml version="1.0" encoding="UTF-8"?>
<!-- A sample user project that resolves mq only from the unpacked Maven repository. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>shop</artifactId>
  <version>1</version>

  <repositories>
    <repository>
      <id>mq</id>
      <url>${project.baseUri}mq-client-${mq}-repository</url>
      <snapshots>
        <checksumPolicy>fail</checksumPolicy>
      </snapshots>
    </repository>
    <!-- Reuses the dependencies that mq's own build has already downloaded. -->
    <repository>
      <id>downloads</id>
      <url>${downloads}</url>
      <snapshots>
        <enabled>false</enabled>
      </snapshots>
    </repository>
  </repositories>
  <pluginRepositories>
    <pluginRepository>
      <id>downloads</id>
      <url>${downloads}</url>
    </pluginRepository>
  </pluginRepositories>

  <dependencies>
    <dependency>
      <groupId>io.mq</groupId>
      <artifactId>mq-client</artifactId>
      <version>${mq}</version>
    </dependency>
  </dependencies>
</project>
