package com.example.jakarta;

import jakarta.enterprise.context.ApplicationScoped;
import java.util.logging.Logger;

/** The business logic. Delivery is at least once, so it must tolerate a repeated order. */
@ApplicationScoped
public class Shipping {
    private static final Logger LOG = Logger.getLogger(Shipping.class.getName());

    public void ship(String order) {
        LOG.info(() -> "shipped " + order + " on " + Thread.currentThread().getName());
    }
}
