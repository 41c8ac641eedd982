package io.headgate.cli;

import io.headgate.base.ErrorText;
import io.headgate.etcd.EtcdLogin;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The options with which a command logs in to a store. Their names start with {@code --store-} because some commands
 * also have a user and a password for PostgreSQL.
 */
public final class StoreLoginOptions {
    public static final String USER = "--store-user";
    public static final String PASSWORD_FILE = "--store-password-file";

    static final String USER_VARIABLE = "HEADGATE_STORE_USER";
    static final String PASSWORD_FILE_VARIABLE = "HEADGATE_STORE_PASSWORD_FILE";

    private StoreLoginOptions() {}

    /**
     * Combines the values of the two options.
     *
     * @return null if neither is given
     * @throws IllegalArgumentException if only one is given, or either is unusable
     */
    public static @Nullable EtcdLogin login(@Nullable String user, @Nullable Path passwordFile) {
        if (user == null && passwordFile == null) {
            return null;
        }
        if (user != null && user.contains(":")) {
            throw new IllegalArgumentException(USER
                    + " contains a colon (expected: only the name). Pass the password with " + PASSWORD_FILE + ".");
        }
        if (user == null || passwordFile == null) {
            throw new IllegalArgumentException("a store login needs both " + USER + " and " + PASSWORD_FILE + ", but "
                    + (user == null ? USER : PASSWORD_FILE) + " is missing");
        }
        var login = new EtcdLogin(user, passwordFile);
        try {
            login.checkFile();
        } catch (IOException e) {
            throw new IllegalArgumentException(ErrorText.of(e), e);
        }
        return login;
    }
}
