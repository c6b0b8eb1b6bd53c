package com.example.springjms;

import org.springframework.jms.annotation.JmsListener;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.stereotype.Service;

/** Spring Boot's listeners are transacted, so a message is acknowledged together with the result that it causes. */
@Service
class Warehouse {

    /** The result goes to the request's {@code JMSReplyTo}, which is a temporary queue. */
    @JmsListener(destination = "shop.prices")
    String quote(String item) {
        return item + " costs 3 euros";
    }

    @JmsListener(destination = "shop.orders")
    @SendTo("shop.shipments")
    String ship(String item) {
        return "shipped " + item;
    }
}
