<?xml version="1.0" encoding="UTF-8"?>
<web-app xmlns="https://jakarta.ee/xml/ns/jakartaee"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="https://jakarta.ee/xml/ns/jakartaee https://jakarta.ee/xml/ns/jakartaee/web-app_6_0.xsd"
         version="6.0">
  <!-- Declared here, because in the root context Payara would otherwise claim /metrics before JAX-RS does. -->
  <servlet>
    <servlet-name>io.mq.web.MetricsApplication</servlet-name>
    <async-supported>true</async-supported>
  </servlet>
  <servlet-mapping>
    <servlet-name>io.mq.web.MetricsApplication</servlet-name>
    <url-pattern>/metrics/*</url-pattern>
  </servlet-mapping>

  <!-- io.mq.web.problem.ErrorPage renders all errors that no resource handles. -->
  <error-page>
    <location>/problem</location>
  </error-page>
</web-app>
