package io.mq.system.adapter;

import jakarta.annotation.Resource;
import jakarta.ejb.ActivationConfigProperty;
import jakarta.ejb.EJBException;
import jakarta.ejb.MessageDriven;
import jakarta.ejb.MessageDrivenContext;
import jakarta.ejb.TransactionManagement;
import jakarta.ejb.TransactionManagementType;
import jakarta.inject.Inject;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConnectionFactory;
import jakarta.jms.JMSConnectionFactoryDefinition;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSDestinationDefinition;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.Queue;
import jakarta.jms.QueueConnectionFactory;
import jakarta.resource.AdministeredObjectDefinition;
import jakarta.resource.ConnectionFactoryDefinition;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.transaction.UserTransaction;
import java.io.IOException;
import java.util.function.Consumer;

/** An application that uses the resource adapter. Each path runs a scenario, and reports what it has observed. */
@WebServlet("/*")
@JMSConnectionFactoryDefinition(name = Office.FACTORY, resourceAdapter = "mq-ra")
@JMSConnectionFactoryDefinition(
        name = "java:app/jms/local",
        resourceAdapter = "mq-ra",
        interfaceName = "jakarta.jms.QueueConnectionFactory",
        properties = "org.glassfish.connector-connection-pool.transaction-support=LocalTransaction")
@ConnectionFactoryDefinition(
        name = "java:app/jms/plain",
        resourceAdapter = "mq-ra",
        interfaceName = "jakarta.jms.ConnectionFactory")
@JMSDestinationDefinition(
        name = Office.ORDERS,
        resourceAdapter = "mq-ra",
        interfaceName = "jakarta.jms.Queue",
        destinationName = "orders")
@JMSDestinationDefinition(
        name = Office.NEWS,
        resourceAdapter = "mq-ra",
        interfaceName = "jakarta.jms.Topic",
        destinationName = "news")
@AdministeredObjectDefinition(
        name = Office.TASKS,
        resourceAdapter = "mq-ra",
        interfaceName = "jakarta.jms.Queue",
        className = "io.mq.jms.MqQueue",
        properties = "Name=tasks")
public class Office extends HttpServlet {
    static final String FACTORY = "java:app/jms/factory";
    static final String ORDERS = "java:app/jms/orders";
    static final String NEWS = "java:global/jms/news";
    static final String TASKS = "java:module/jms/tasks";

    private static final long serialVersionUID = 1L;
    private static final long TIMEOUT_MILLIS = 50_000;

    @Inject
    @JMSConnectionFactory(FACTORY)
    private transient JMSContext context;

    @Resource(lookup = "java:app/jms/local")
    private transient QueueConnectionFactory local;

    @Resource(lookup = "java:app/jms/plain")
    private transient ConnectionFactory plain;

    @Resource(lookup = ORDERS)
    private transient Queue orders;

    @Resource
    private transient UserTransaction transaction;

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        Queue replies = context.createTemporaryQueue();
        try (JMSConsumer consumer = context.createConsumer(replies)) {
            run(request.getPathInfo(), replies);
            response.getWriter().print(consumer.receiveBody(String.class, TIMEOUT_MILLIS));
        } catch (Exception e) {
            e.printStackTrace(response.getWriter());
        }
    }

    private void run(String scenario, Queue replies) throws Exception {
        JMSProducer producer = context.createProducer().setJMSReplyTo(replies);
        switch (scenario) {
            case "/container-managed" -> producer.send(orders, "order");
            case "/bean-managed" -> producer.send(context.createQueue("tasks"), "task");
            case "/topic" -> {
                producer.send(context.createTopic("news"), "gossip");
                producer.setProperty("urgent", true).send(context.createTopic("news"), "alarm");
            }
            case "/xa" -> rollBackThenCommit(text -> context.createProducer().send(replies, text));
            case "/local" -> rollBackThenCommit(text -> send(local, replies, text));
            case "/no-transaction" -> rollBackThenCommit(text -> send(plain, replies, text));
            default -> throw new ServletException("there is no scenario " + scenario);
        }
    }

    private void rollBackThenCommit(Consumer<String> sender) throws Exception {
        transaction.begin();
        sender.accept("rolled back");
        transaction.rollback();
        transaction.begin();
        sender.accept("committed");
        transaction.commit();
    }

    /** Uses two connections at once, which the container joins in one transaction. */
    private static void send(ConnectionFactory factory, Queue queue, String text) {
        try (JMSContext first = factory.createContext();
                JMSContext second = factory.createContext()) {
            second.createProducer().send(queue, first.createTextMessage(text));
        }
    }

    /** Replies to each message with its text and delivery count. */
    public abstract static class Clerk {
        @Inject
        @JMSConnectionFactory(FACTORY)
        private JMSContext context;

        int reply(Message message) {
            try {
                int count = message.getIntProperty("JMSXDeliveryCount");
                context.createProducer().send(message.getJMSReplyTo(), message.getBody(String.class) + " " + count);
                return count;
            } catch (JMSException e) {
                throw new EJBException(e);
            }
        }
    }

    /** Rolls back its first two replies. */
    @MessageDriven(
            name = "Orders",
            activationConfig = {
                @ActivationConfigProperty(propertyName = "resourceAdapter", propertyValue = "mq-ra"),
                @ActivationConfigProperty(propertyName = "connectionFactoryLookup", propertyValue = FACTORY),
                @ActivationConfigProperty(propertyName = "destinationLookup", propertyValue = ORDERS)
            })
    public static class Orders extends Clerk implements MessageListener {
        @Resource
        private MessageDrivenContext bean;

        @Override
        public void onMessage(Message message) {
            int count = reply(message);
            if (count == 1) {
                bean.setRollbackOnly();
            } else if (count == 2) {
                throw new EJBException("this failure is part of the test");
            }
        }
    }

    /** Fails before it commits its first reply. */
    @TransactionManagement(TransactionManagementType.BEAN)
    @MessageDriven(
            name = "Tasks",
            activationConfig = {
                @ActivationConfigProperty(propertyName = "resourceAdapter", propertyValue = "mq-ra"),
                @ActivationConfigProperty(propertyName = "destinationLookup", propertyValue = TASKS),
                @ActivationConfigProperty(propertyName = "acknowledgeMode", propertyValue = "Auto-acknowledge"),
                @ActivationConfigProperty(propertyName = "maxSession", propertyValue = "1")
            })
    public static class Tasks extends Clerk implements MessageListener {
        @Resource
        private UserTransaction transaction;

        @Override
        public void onMessage(Message message) {
            try {
                transaction.begin();
                if (reply(message) == 1) {
                    throw new IOException("this failure is part of the test");
                }
                transaction.commit();
            } catch (Exception e) {
                throw new EJBException(e);
            }
        }
    }

    @MessageDriven(
            name = "News",
            mappedName = NEWS,
            activationConfig = {
                @ActivationConfigProperty(propertyName = "resourceAdapter", propertyValue = "mq-ra"),
                @ActivationConfigProperty(propertyName = "destinationType", propertyValue = "jakarta.jms.Topic"),
                @ActivationConfigProperty(propertyName = "subscriptionDurability", propertyValue = "Durable"),
                @ActivationConfigProperty(propertyName = "subscriptionName", propertyValue = "urgent"),
                @ActivationConfigProperty(propertyName = "clientId", propertyValue = "office"),
                @ActivationConfigProperty(propertyName = "messageSelector", propertyValue = "urgent = TRUE"),
                @ActivationConfigProperty(propertyName = "maxSession", propertyValue = "2")
            })
    public static class News extends Clerk implements MessageListener {
        @Override
        public void onMessage(Message message) {
            reply(message);
        }
    }
}
