package com.example.springjms;

import io.mq.jms.MqConnectionFactory;
import jakarta.jms.Message;
import java.util.Objects;
import java.util.logging.Logger;
import org.messaginghub.pooled.jms.JmsPoolConnectionFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jms.core.JmsTemplate;

/** Asks for a price and places an order. Only the connection factory is specific to mq. */
@SpringBootApplication
public class ShopApplication {
    private static final Logger LOG = Logger.getLogger(ShopApplication.class.getName());

    public static void main(String[] arguments) {
        SpringApplication.run(ShopApplication.class, arguments).close();
    }

    @Bean(destroyMethod = "stop")
    JmsPoolConnectionFactory connectionFactory(@Value("${shop.broker}") String addresses) {
        JmsPoolConnectionFactory pool = new JmsPoolConnectionFactory();
        pool.setConnectionFactory(new MqConnectionFactory(addresses));
        return pool;
    }

    @Bean
    CommandLineRunner customer(JmsTemplate jms) {
        return arguments -> {
            Message reply = jms.sendAndReceive("shop.prices", session -> session.createTextMessage("tea"));
            LOG.info(Objects.requireNonNull(reply, "no reply in time").getBody(String.class));

            jms.convertAndSend("shop.orders", "tea");
            LOG.info((String) jms.receiveAndConvert("shop.shipments"));
        };
    }
}
