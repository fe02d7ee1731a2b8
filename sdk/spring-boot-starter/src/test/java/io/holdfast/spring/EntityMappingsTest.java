package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import io.holdfast.spring.internal.jpa.StaleEntities;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Convert;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.annotations.SQLRestriction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Restrictions and converters of the entities that a web request has loaded before a global transaction. */
class EntityMappingsTest {

    @Entity(name = "Cart")
    @SQLRestriction("status <> 'closed'")
    static class Cart {
        @Id
        public long id = 1;
        public String status = "open";
        public String note = "";
    }

    /** It has no {@code equals}. */
    static class Email {
        String address;

        Email(String address) {
            this.address = address;
        }
    }

    static class Emails implements AttributeConverter<Email, String> {
        @Override
        public String convertToDatabaseColumn(Email email) {
            return email.address;
        }

        @Override
        public Email convertToEntityAttribute(String address) {
            return new Email(address);
        }
    }

    static class EmailLists implements AttributeConverter<List<Email>, String> {
        @Override
        public String convertToDatabaseColumn(List<Email> emails) {
            return emails.stream().map(email -> email.address).collect(Collectors.joining(","));
        }

        @Override
        public List<Email> convertToEntityAttribute(String addresses) {
            return Stream.of(addresses.split(",", -1)).map(Email::new).toList();
        }
    }

    /** It has no {@code equals} either. */
    @Embeddable
    static class Phone {
        public String digits = "123";
    }

    @Entity(name = "Buyer")
    static class Buyer {
        @Id
        public long id = 1;
        @Convert(converter = Emails.class)
        public Email email = new Email("buyer@example.com");
        @Convert(converter = EmailLists.class)
        public List<Email> copies = List.of(new Email("office@example.com"));
        @ElementCollection(fetch = FetchType.EAGER)
        public Set<Phone> phones = new HashSet<>(Set.of(new Phone()));
    }

    private final WebRequest web = new WebRequest(Cart.class, Buyer.class);

    private void close(Holdfast holdfast) {
        WebRequest.order(holdfast,
                () -> CompletableFuture.runAsync(() -> web.jdbc.update("update Cart set status = 'closed'")).join())
                .get();
    }

    @ParameterizedTest
    @CsvSource({"true, would overwrite what a branch has written", "false, Cart.note cannot be saved"})
    void aChangeToARowThatABranchHasHiddenIsRefused(boolean isChangedBefore, String refusal) {
        web.persist(new Cart());
        web.run(holdfast -> {
            Cart cart = web.entities.find(Cart.class, 1L);
            cart.note = isChangedBefore ? "gift" : "";
            close(holdfast);
            cart.note = "gift";
            assertThatThrownBy(web::commit).hasStackTraceContaining(refusal);
            assertThat(web.jdbc.queryForObject("select status from Cart", String.class)).isEqualTo("closed");
        });
    }

    @Test
    void withoutAChangeItIsOnlyDetached() {
        web.persist(new Cart());
        web.run(holdfast -> {
            web.entities.find(Cart.class, 1L);
            close(holdfast);
            web.commit();
            assertThat(web.entities.find(Cart.class, 1L)).isNull();
        });
    }

    @ParameterizedTest
    @CsvSource({"buyer@example.com, Confirmed", "other@example.com, T16"})
    void aConvertedValueWithoutEqualsIsComparedByItsFields(String address, String response) {
        web.persist(new Buyer());
        web.run(holdfast -> {
            Outcome<?> outcome = WebRequest.order(holdfast,
                    () -> web.entities.find(Buyer.class, 1L).email.address = address);
            assertThat(outcome).asString().contains(response);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "email", "copy", "phone"})
    void suchValuesAreUnsavedChangesOnlyIfTheyHaveChanged(String changed) {
        web.persist(new Buyer());
        web.run(holdfast -> {
            Buyer buyer = web.entities.find(Buyer.class, 1L);
            buyer.email.address += changed.equals("email") ? ".org" : "";
            buyer.copies.forEach(copy -> copy.address += changed.equals("copy") ? ".org" : "");
            buyer.phones.forEach(phone -> phone.digits += changed.equals("phone") ? "4" : "");
            assertThat(StaleEntities.haveChanges(TransactionSynchronizationManager.getResourceMap().values()))
                    .isEqualTo(!changed.equals("nothing"));
        });
    }
}
