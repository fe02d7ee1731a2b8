package io.holdfast.ingress.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.auth.AccessToken;
import io.holdfast.auth.Principal;
import io.holdfast.auth.Role;
import io.holdfast.rpc.v1.HelloReply;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HelloRepliesTest {

    private final AccessToken token = new AccessToken("the-old-token-0123456789\nthe-new-token-0123456789");
    private final HelloReplies replies = new HelloReplies(token, () -> true);

    @Test
    void onlyTokensThatBeginTransactionsReceiveKeys() {
        assertThat(Role.values())
                .filteredOn(role -> replies.to(Principal.of("x", role), false).getContextKeysCount() > 0)
                .containsExactly(Role.SERVICE, Role.OPERATOR, Role.ADMIN);
        assertThat(replies.to(Principal.TRUSTED_NETWORK, false).getContextKeysList()).isEmpty();
        assertThat(replies.to(Principal.person("ann", Role.OPERATOR, null), false).getContextKeysList()).isEmpty();
        assertThat(new HelloReplies(null, () -> false).to(Principal.ROOT, false).getContextKeysList()).isEmpty();
    }

    @Test
    void tenantReceivesItsNameAndNoRootKey() {
        HelloReply reply = replies.to(new Principal("shop", Role.SERVICE, "acme", Set.of(), null, List.of(), null),
                false);

        assertThat(reply.getTenant()).isEqualTo("acme");
        assertThat(reply.getContextKeysList()).hasSize(2)
                .doesNotContainAnyElementsOf(replies.to(Principal.ROOT, false).getContextKeysList());
    }

    @Test
    void keysFollowAReloadOfTheToken() {
        HelloReply before = replies.to(Principal.ROOT, false);
        token.renew(new AccessToken("the-new-token-0123456789"));

        assertThat(replies.to(Principal.ROOT, false).getContextKeysList()).containsExactly(before.getContextKeys(1));
    }

    @Test
    void onlyAClusterHasALeader() {
        assertThat(replies.to(Principal.ROOT, false).getLeader()).isEmpty();
        replies.joinedClusterAs("n2");
        assertThat(replies.to(Principal.ROOT, false).getLeader()).isEqualTo("n2");
        assertThat(replies.to(Principal.ROOT, false).getIsLeader()).isTrue();
        assertThat(replies.to(Principal.ROOT, true).getIsLeader()).isFalse();
    }

    @Test
    void declaredTenantsAreAnnounced() {
        assertThat(replies.to(Principal.ROOT, false).getFeaturesList()).contains("tenants");
        assertThat(new HelloReplies(token, () -> false).to(Principal.ROOT, false).getFeaturesList())
                .doesNotContain("tenants");
    }
}
