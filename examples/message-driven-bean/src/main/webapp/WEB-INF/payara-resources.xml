<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE resources PUBLIC "-//Payara.fish//DTD Payara Server 4 Resource Definitions//EN" "http://docs.payara.fish/schemas/payara-resources_1_8.dtd">
<!-- Payara's recovery finds the pools of this file, but not those of annotations. -->
<resources>
  <connector-connection-pool name="java:app/mq" resource-adapter-name="mq-ra"
      connection-definition-name="jakarta.jms.ConnectionFactory" transaction-support="XATransaction"/>
  <connector-resource jndi-name="java:app/jms/mq" pool-name="java:app/mq"/>

  <jdbc-connection-pool name="java:app/billing" res-type="javax.sql.XADataSource" datasource-classname="org.h2.jdbcx.JdbcDataSource">
    <property name="URL" value="jdbc:h2:./billing;WRITE_DELAY=0"/>
  </jdbc-connection-pool>
  <jdbc-resource jndi-name="java:app/jdbc/billing" pool-name="java:app/billing"/>
</resources>
