package io.holdfast.conformance.alibaba;

import org.apache.seata.spring.annotation.GlobalTransactional;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Runs twice, as the services "payer" and "payee", each with its own database. */
@SpringBootApplication
@EnableFeignClients
public class BankApplication {

    public static void main(String[] arguments) {
        SpringApplication.run(BankApplication.class, arguments);
    }

    @FeignClient("payee")
    public interface Payee {
        @PostMapping("/credit")
        void credit(@RequestParam long id, @RequestParam int account, @RequestParam int amount);
    }

    @RestController
    public static class Accounts {

        private final JdbcTemplate jdbc;
        private final TransactionTemplate local;
        private final Payee payee;

        public Accounts(JdbcTemplate jdbc, TransactionTemplate local, Payee payee) {
            this.jdbc = jdbc;
            this.local = local;
            this.payee = payee;
        }

        /** A rejected transfer fails after both local commits, so only the coordinator can undo it. */
        @PostMapping("/transfer")
        @GlobalTransactional(timeoutMills = 20_000)
        public void transfer(@RequestParam long id, @RequestParam int account, @RequestParam int amount,
                @RequestParam boolean reject) {
            book(id, account, -amount);
            payee.credit(id, account, amount);
            if (reject) {
                throw new IllegalStateException("rejected on purpose");
            }
        }

        @PostMapping("/credit")
        public void credit(@RequestParam long id, @RequestParam int account, @RequestParam int amount) {
            book(id, account, amount);
        }

        private void book(long id, int account, int amount) {
            local.executeWithoutResult(status -> {
                jdbc.update("update account set balance = balance + ? where id = ?", amount, account);
                jdbc.update("insert into booking (id, amount) values (?, ?)", id, amount);
            });
        }
    }
}
