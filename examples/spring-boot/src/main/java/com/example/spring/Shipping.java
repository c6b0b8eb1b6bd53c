package com.example.spring;

import java.util.logging.Logger;
import org.springframework.stereotype.Service;

/** The business logic. Delivery is at least once, so it must tolerate a repeated order. */
@Service
class Shipping {
    private static final Logger LOG = Logger.getLogger(Shipping.class.getName());

    void ship(String order) {
        LOG.info(() -> "shipped " + order);
    }
}
