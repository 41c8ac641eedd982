package io.headgate.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.headgate.etcd.EtcdProto.MemberListRequest;
import io.headgate.etcd.EtcdProto.PutRequest;
import io.headgate.etcd.EtcdProto.RequestOp;
import io.headgate.etcd.EtcdProto.StatusRequest;
import io.headgate.etcd.EtcdProto.TxnRequest;
import org.junit.jupiter.api.Test;

final class RequiredAccessTest {
    @Test
    void callsThatAnyUserMayMakeDoNotAskForTheRootRole() {
        assertThat(RequiredAccess.of(EtcdMethods.MEMBER_LIST, MemberListRequest.getDefaultInstance()))
                .isEqualTo("to exist as a user for MemberList");
        assertThat(RequiredAccess.of(EtcdMethods.STATUS, StatusRequest.getDefaultInstance()))
                .isEqualTo("to exist as a user (in etcd, the root role) for Status");
    }

    @Test
    void aLargeTransactionListsItsFirstKeysWithControlCharactersEscaped() {
        var txn = TxnRequest.newBuilder();
        for (int i = 0; i < 6; i++) {
            var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(i + "\n"));
            txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
        }

        assertThat(RequiredAccess.of(EtcdMethods.TXN, txn.build()))
                .isEqualTo("write access to \"0\\x0a\", \"1\\x0a\", \"2\\x0a\", \"3\\x0a\" (and 2 more)");
    }
}
