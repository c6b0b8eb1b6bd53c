<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.mq</groupId>
    <artifactId>mq</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>mq-client-grpc</artifactId>
  <name>mq-client-grpc</name>
  <description>The Java client's private copy of gRPC and Netty, relocated to io.mq.shaded. Not for applications.</description>

  <properties>
    <relocation.skip>false</relocation.skip>
    <relocated>${project.build.directory}/relocated</relocated>
  </properties>

  <!-- This module's jar contains these libraries. They are optional so that its users do not get the originals too. -->
  <dependencies>
    <dependency>
      <groupId>io.mq</groupId>
      <artifactId>mq-proto</artifactId>
      <version>${project.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-util</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-x86_64</classifier>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-aarch_64</classifier>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>generate-resources</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <skip>${relocation.skip}</skip>
              <outputFile>${relocated}.jar</outputFile>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <includes>
                  <include>io.grpc</include>
                  <include>io.netty</include>
                  <include>io.perfmark</include>
                  <include>io.mq:mq-proto</include>
                  <include>com.google.api.grpc:proto-google-common-protos</include>
                </includes>
                <excludes>
                  <exclude>io.mq:mq-client-grpc</exclude>
                  <exclude>io.netty:netty-codec-compression</exclude>
                  <exclude>io.netty:netty-codec-socks</exclude>
                </excludes>
              </artifactSet>
              <filters>
                <!-- Only the service stubs refer to gRPC. The messages stay in mq-proto. -->
                <filter>
                  <artifact>io.mq:mq-proto</artifact>
                  <includes>
                    <include>io/mq/proto/*ServiceGrpc*</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>com.google.api.grpc:*</artifact>
                  <includes>
                    <include>com/google/rpc/*</include>
                  </includes>
                </filter>
                <!-- Protocols that gRPC does not use, and metadata that describes the original jars. -->
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>io/netty/handler/codec/http/cors/**</exclude>
                    <exclude>io/netty/handler/codec/http/multipart/**</exclude>
                    <exclude>io/netty/handler/codec/http/websocketx/**</exclude>
                    <exclude>io/netty/handler/codec/rtsp/**</exclude>
                    <exclude>io/netty/handler/codec/spdy/**</exclude>
                    <exclude>io/netty/handler/ipfilter/**</exclude>
                    <exclude>io/netty/handler/pcap/**</exclude>
                    <exclude>io/netty/handler/traffic/**</exclude>
                    <exclude>META-INF/*.*</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/services/reactor.*</exclude>
                    <exclude>META-INF/versions/**</exclude>
                  </excludes>
                </filter>
              </filters>
              <relocations>
                <relocation>
                  <pattern>io.grpc</pattern>
                  <shadedPattern>io.mq.shaded.io.grpc</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.netty</pattern>
                  <shadedPattern>io.mq.shaded.io.netty</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.perfmark</pattern>
                  <shadedPattern>io.mq.shaded.io.perfmark</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.google.rpc</pattern>
                  <shadedPattern>io.mq.shaded.com.google.rpc</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.mq.proto.AdminServiceGrpc</pattern>
                  <shadedPattern>io.mq.shaded.proto.AdminServiceGrpc</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.mq.proto.MessageQueueServiceGrpc</pattern>
                  <shadedPattern>io.mq.shaded.proto.MessageQueueServiceGrpc</shadedPattern>
                </relocation>
                <!-- Hides the Flight Recorder from Netty, whose listener there would keep an undeployed application in
                     memory. This package does not exist. -->
                <relocation>
                  <pattern>jdk.jfr</pattern>
                  <shadedPattern>io.mq.shaded.jdk.jfr</shadedPattern>
                </relocation>
                <!-- Netty derives the name of its native library from its package. -->
                <relocation>
                  <pattern>META-INF/native/libnetty</pattern>
                  <shadedPattern>META-INF/native/libio_mq_shaded_netty</shadedPattern>
                </relocation>
              </relocations>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Under mvn test, other modules see target/classes instead of a jar, so the relocated classes go there.
           Unchanged files keep their timestamps, which saves those modules a recompilation. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <phase>process-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${relocation.skip}</skip>
              <target>
                <delete dir="${relocated}"/>
                <unzip src="${relocated}.jar" dest="${relocated}"/>
                <delete>
                  <fileset dir="${project.build.outputDirectory}" excludes="META-INF/NOTICE">
                    <different targetdir="${relocated}"/>
                  </fileset>
                </delete>
                <copy todir="${project.build.outputDirectory}" includeEmptyDirs="false">
                  <fileset dir="${relocated}">
                    <present present="srconly" targetdir="${project.build.outputDirectory}"/>
                  </fileset>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The slow test tier reuses an existing build. -->
    <profile>
      <id>slow</id>
      <properties>
        <relocation.skip>true</relocation.skip>
      </properties>
    </profile>
  </profiles>
</project>
