package driver.brokers;

import com.rabbitmq.client.impl.AMQConnection;
import com.rabbitmq.client.impl.ChannelN;
import com.rabbitmq.client.impl.ConsumerWorkService;
import com.rabbitmq.client.impl.SocketFrameHandler;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.test.util.ReflectionTestUtils;

/** Passes one message to the real client of a broker. Only JMS has a broker, so the others end before the delivery. */
final class Producers {

    private Producers() {
    }

    static void kafka(String topic) throws Exception {
        try (ServerSocket silent = listen()) {
            KafkaProducer<String, String> producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", "127.0.0.1:" + silent.getLocalPort(), "max.block.ms", 1,
                            "request.timeout.ms", 100),
                    new StringSerializer(), new StringSerializer());
            try {
                producer.send(new ProducerRecord<>(topic, "paid"));
            } finally {
                producer.close(Duration.ZERO);
            }
        }
    }

    static void rabbitExchange(String exchange) throws Exception {
        rabbit(exchange, "paid");
    }

    static void rabbitQueue(String queue) throws Exception {
        rabbit("", queue);
    }

    private static void rabbit(String exchange, String routingKey) throws Exception {
        try (ServerSocket silent = listen();
                Socket socket = new Socket(silent.getInetAddress(), silent.getLocalPort())) {
            AMQConnection connection = new AMQConnection(new com.rabbitmq.client.ConnectionFactory().params(null),
                    new SocketFrameHandler(socket));
            ReflectionTestUtils.invokeMethod(connection, "initializeHeartbeatSender");
            new ChannelN(connection, 1, new ConsumerWorkService(null, Thread::new, 0)).basicPublish(exchange,
                    routingKey, null, new byte[1]);
        }
    }

    static void rocket(String topic) throws Exception {
        try {
            new DefaultMQProducer("driver").send(new Message(topic, new byte[1]));
        } catch (MQClientException e) {
            if (!e.getMessage().contains("service state not OK")) {
                throw e;
            }
        }
    }

    static void jms(String queue) {
        new JmsTemplate(new ActiveMQConnectionFactory("vm://driver?broker.persistent=false&broker.useJmx=false"))
                .convertAndSend(queue, "paid");
    }

    private static ServerSocket listen() throws Exception {
        return new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    }
}
