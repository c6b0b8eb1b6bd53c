package com.example.billing;

import jakarta.annotation.Resource;
import jakarta.ejb.ActivationConfigProperty;
import jakarta.ejb.EJBException;
import jakarta.ejb.MessageDriven;
import jakarta.ejb.MessageDrivenContext;
import jakarta.jms.JMSDestinationDefinition;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;

/** The container commits the invoice and the order's acknowledgement together. */
@JMSDestinationDefinition(
        name = BillingBean.ORDERS,
        interfaceName = "jakarta.jms.Queue",
        resourceAdapter = "mq-ra",
        destinationName = "billing-orders")
@MessageDriven(
        activationConfig = {
            @ActivationConfigProperty(propertyName = "resourceAdapter", propertyValue = "mq-ra"),
            @ActivationConfigProperty(propertyName = "destinationLookup", propertyValue = BillingBean.ORDERS)
        })
public class BillingBean implements MessageListener {
    static final String ORDERS = "java:app/jms/orders";

    @PersistenceContext
    EntityManager database;

    @Resource
    MessageDrivenContext context;

    @Override
    public void onMessage(Message message) {
        try {
            String order = message.getBody(String.class);
            database.persist(new Invoice(order + ", delivery " + message.getIntProperty("JMSXDeliveryCount")));
            database.flush();
            if (order.contains("flaky") && !message.getJMSRedelivered()) {
                context.setRollbackOnly();
            }
        } catch (JMSException e) {
            throw new EJBException(e);
        }
    }
}
