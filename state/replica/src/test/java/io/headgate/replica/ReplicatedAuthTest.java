package io.headgate.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.replica.ManualCluster.Member;
import io.headgate.store.Bytes;
import io.headgate.store.Command;
import io.headgate.store.Keyspace;
import io.headgate.store.Operation;
import io.headgate.store.Refusal;
import io.headgate.store.Reply;
import io.headgate.store.Response;
import io.headgate.store.auth.AuthChange;
import io.headgate.store.auth.AuthFailure;
import io.headgate.store.auth.AuthSecret;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Authentication in a cluster whose third member has not yet applied that it is enabled. */
class ReplicatedAuthTest {
    private static final Response ANONYMOUS = new Response.Refused(new Refusal.Auth(AuthFailure.NO_CREDENTIALS));

    private final ManualCluster cluster = new ManualCluster(3);
    private final Member one = cluster.member(1);
    private final Member two = cluster.member(2);
    private final Member three = cluster.member(3);

    @BeforeEach
    void enable() {
        one.start();
        two.start();
        three.start();
        cluster.pass(5_000, one, two, three);
        submit(new Command.GrantLease(1, /* ttlSeconds= */ 2));
        submit(new Command.ChangeAuth(new AuthChange.AddUser("root", AuthSecret.NONE, /* noPassword= */ true)));
        submit(new Command.ChangeAuth(new AuthChange.GrantRole("root", "root")));
        submit(new Command.ChangeAuth(new AuthChange.Enable(new AuthSecret(new byte[] {1}))));
        assertThat(three.replica().keyspace().auth().isEnabled()).isFalse();
    }

    private Response submit(Command command) {
        CompletableFuture<Reply> reply = one.replica().submit(command);
        cluster.run(one, two);
        assertThat(reply).isCompleted();
        return reply.join().response();
    }

    @Test
    void anAnonymousWriteThroughALaggingMemberIsDenied() {
        var put = three.replica().submit(new Command.Execute(Operation.Put.of(Bytes.of("key"), Bytes.EMPTY)));
        cluster.pass(200, one, two, three);

        assertThat(put).isCompletedWithValueMatching(reply -> reply.response().equals(ANONYMOUS));
    }

    @Test
    void aLeaseExpiresAlsoAfterADeniedRevocation() {
        assertThat(submit(new Command.RevokeLease(1))).isEqualTo(ANONYMOUS);
        cluster.pass(4_000, one, two, three);

        assertThat(three.replica().keyspace().leaseIds()).isEmpty();
    }

    @Test
    void usersAreRejectedWhileTheFormatIsHeld() {
        var held = new ManualCluster(3);
        Member[] all = {held.member(1), held.member(2), held.member(3)};
        all[0].start();
        all[1].start();
        held.pass(3_000, all[0], all[1]);
        var _ = all[0].replica().submit(new Command.Execute(Operation.Put.of(Keyspace.FORMAT_HOLD, Bytes.EMPTY)));
        held.pass(200, all[0], all[1]);
        all[2].start();
        held.pass(3_000, all);

        assertThat(all[0].replica().submit(new Command.ChangeAuth(new AuthChange.AddRole("app"))))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("this request needs format 2");
    }

    @Test
    void aCheckpointKeepsUsersAndTheTokenKey() {
        cluster.pass(200, one, two, three);
        var checkpoint = two.replica().checkpoint();
        cluster.pass(500, one, two, three);
        assertThat(checkpoint).isCompleted();
        two.start();

        cluster.run(two);
        assertThat(two.replica().keyspace().auth())
                .isEqualTo(one.replica().keyspace().auth());
    }
}
