package com.example.billing;

import jakarta.annotation.Resource;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.jms.JMSConnectionFactory;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.stream.Collectors;

@Path("/")
@RequestScoped
@Produces(MediaType.TEXT_PLAIN)
public class BillingResource {
    @Inject
    @JMSConnectionFactory("java:app/jms/mq")
    private JMSContext messaging;

    @Resource(lookup = BillingBean.ORDERS)
    private Queue orders;

    @PersistenceContext
    private EntityManager database;

    /** The order is sent when the transaction commits. */
    @POST
    @Path("orders")
    @Transactional
    public String place(String order) {
        messaging.createProducer().send(orders, order);
        return "accepted\n";
    }

    @GET
    @Path("invoices")
    public String invoices() {
        return database.createQuery("SELECT i.text FROM Invoice i ORDER BY i.text", String.class)
                .getResultStream()
                .collect(Collectors.joining("\n", "", "\n"));
    }
}
