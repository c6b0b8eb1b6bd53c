package com.example.jakarta;

import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.concurrent.CompletionStage;

@Path("orders")
@RequestScoped
public class OrderResource {
    @Inject
    private OrderQueue orders;

    /** Responds once the order is on the broker's disk. */
    @POST
    @Consumes(MediaType.TEXT_PLAIN)
    @Produces(MediaType.TEXT_PLAIN)
    public CompletionStage<String> place(String order) {
        return orders.submit(order).thenApply(published -> "accepted\n");
    }
}
