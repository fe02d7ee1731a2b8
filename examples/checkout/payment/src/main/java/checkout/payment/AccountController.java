package checkout.payment;

import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

@RestController
class AccountController {

    private final AccountRepository accounts;

    AccountController(AccountRepository accounts) {
        this.accounts = accounts;
    }

    @GetMapping("/accounts/{customer}")
    ResponseEntity<Account> find(@PathVariable String customer) {
        return ResponseEntity.of(accounts.findById(customer));
    }
}
