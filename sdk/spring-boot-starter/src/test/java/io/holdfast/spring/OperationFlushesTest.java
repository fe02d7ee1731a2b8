package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Operation;
import io.holdfast.spring.EntitiesBetweenCallsTest.Advice;
import io.holdfast.spring.EntitiesBetweenCallsTest.Service;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.PostUpdate;
import jakarta.persistence.PreUpdate;
import jakarta.persistence.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** The flushes and safeguards of a fence do not change what an operation stores. */
class OperationFlushesTest extends JpaApplication {
    static class Remark {
        String text = "";
    }

    public static class Remarks implements AttributeConverter<Remark, String> {
        @Override
        public String convertToDatabaseColumn(Remark remark) {
            return remark.text;
        }

        @Override
        public Remark convertToEntityAttribute(String text) {
            Remark remark = new Remark();
            remark.text = text.equals("missing") ? UUID.randomUUID().toString() : text;
            return remark;
        }
    }

    @Entity(name = "Bonus")
    static class Bonus {
        @Id
        public long id = 1;
        public int points;
        public int sold;
        public String secret = "";
        @Convert(converter = Remarks.class)
        public Remark remark = new Remark();

        @PreUpdate
        void encrypt() {
            points += 10;
            secret = "encrypted";
        }

        @PostUpdate
        void decrypt() {
            secret = "plain";
        }
    }

    private final JdbcTemplate sql = new JdbcTemplate(pool);

    private void run(String remark, BiConsumer<Service, EntityManager> operation) {
        application(Bonus.class).withUserConfiguration(Advice.class).withBean(Service.class).run(context -> {
            sql.update("insert into Bonus (id, points, sold, secret, remark) values (1, 0, 0, '', ?)", remark);
            code = () -> operation.accept(context.getBean(Service.class), entities(context));
            if (remark.equals("missing")) {
                assertThat(deliver(context, Operation.ACTION)).asString().contains("differs from its row");
            }
            assertThat(deliver(context, Operation.ACTION)).asString().contains("Done");
        });
    }

    private String stored(String columns) {
        return new JdbcTemplate(pool.getDataSource()).queryForMap("select " + columns + " from Bonus").values()
                .toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stored", "missing"})
    void callbacksRunOnce(String remark) {
        run(remark, (service, entities) -> service.write(() -> entities.find(Bonus.class, 1L).sold++));

        assertThat(stored("sold, points, secret")).isEqualTo("[1, 10, encrypted]");
    }

    @Test
    void aChangeInPlaceAfterAFlushIsSaved() {
        run("stored", (service, entities) -> {
            Bonus bonus = entities.find(Bonus.class, 1L);
            service.write(() -> bonus.sold++);
            bonus.remark.text = "changed";
        });

        assertThat(stored("sold, remark")).isEqualTo("[1, changed]");
    }

    @Test
    void anUpdateQueryCanBeRepeatedOnTheEntity() {
        run("stored", (service, entities) -> service.write(() -> {
            Bonus bonus = entities.find(Bonus.class, 1L);
            sql.update("update Bonus set sold = 5");
            bonus.sold = 5;
        }));

        assertThat(stored("sold")).isEqualTo("[5]");
    }

    @Test
    void theRetryOfAnOperationThatClaimsItsRowSucceeds() {
        application(Bonus.class).withUserConfiguration(Advice.class).withBean(Service.class).run(context -> {
            transaction(context).executeWithoutResult(status -> entities(context).persist(new Bonus()));
            code = () -> context.getBean(Service.class).write(() -> {
                Bonus bonus = entities(context).find(Bonus.class, 1L);
                sql.update("update Bonus set sold = -1 where sold = 0");
                bonus.sold = 5;
            });

            assertThat(deliver(context, Operation.ACTION)).asString().contains("differs from its row");
            assertThat(deliver(context, Operation.ACTION)).asString().contains("Done");
            assertThat(stored("sold")).isEqualTo("[5]");
        });
    }

    @Test
    void aColumnInTheConditionOfAnUpdateQueryIsStillGuarded() {
        application(Bonus.class).withUserConfiguration(Advice.class).withBean(Service.class).run(context -> {
            transaction(context).executeWithoutResult(status -> entities(context).persist(new Bonus()));
            code = () -> context.getBean(Service.class).write(() -> {
                Bonus bonus = entities(context).find(Bonus.class, 1L);
                new JdbcTemplate(pool.getDataSource()).update("update Bonus set sold = sold + 1");
                sql.update("update Bonus set points = 0 where sold < 0");
                bonus.sold++;
            });

            assertThat(deliver(context, Operation.ACTION)).asString().contains("differs from its row");
        });
    }

    @Embeddable
    static class Attachment {
        @Convert(converter = Remarks.class)
        public Remark remark = new Remark();
    }

    @Entity(name = "Memo")
    static class Memo {
        @Id
        public long id = 1;
        @Version
        public int version;
        @ElementCollection
        public List<String> tags = new ArrayList<>();
        @ElementCollection(fetch = FetchType.EAGER)
        public List<Attachment> attachments = new ArrayList<>();
        @Convert(converter = Remarks.class)
        public Remark remark = new Remark();
    }

    @Test
    void aValueWithoutEqualsIsUpdatedOnce() {
        application(Memo.class).withUserConfiguration(Advice.class).withBean(Service.class).run(context -> {
            sql.update("insert into Memo (id, version, remark) values (1, 0, '')");
            sql.update("insert into Memo_attachments (Memo_id, remark) values (1, '')");
            code = () -> context.getBean(Service.class)
                    .write(() -> entities(context).find(Memo.class, 1L).remark.text = "paid");

            assertThat(deliver(context, Operation.ACTION)).asString().contains("Done");
            assertThat(sql.queryForObject("select version from Memo", Integer.class)).isOne();

            sql.update("delete from holdfast_fence where gid = 'order'");
            code = () -> {
                Memo memo = entities(context).find(Memo.class, 1L);
                context.getBean(Service.class).write(() -> memo.remark.text = "shipped");
                memo.attachments.get(0).remark.text = "changed after the flush";
            };
            assertThat(deliver(context, Operation.ACTION)).asString().contains("Done");
            assertThat(sql.queryForObject("select remark from Memo_attachments", String.class))
                    .isEqualTo("changed after the flush");
        });
    }

    @Test
    void aLazyCollectionThatIsReplacedAfterAFlushIsSaved() {
        application(Memo.class).withUserConfiguration(Advice.class).withBean(Service.class).run(context -> {
            sql.update("insert into Memo (id, version, remark) values (1, 0, '')");
            sql.update("insert into Memo_tags (Memo_id, tags) values (1, 'open')");
            code = () -> {
                Memo memo = entities(context).find(Memo.class, 1L);
                context.getBean(Service.class).write(() -> memo.remark.text = "paid");
                memo.tags = new ArrayList<>();
            };

            assertThat(deliver(context, Operation.ACTION)).asString().contains("Done");
            assertThat(sql.queryForList("select tags from Memo_tags")).isEmpty();
        });
    }
}
